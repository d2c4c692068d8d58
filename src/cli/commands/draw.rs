//! `paramcheck draw`: draws a model, an instance, a proof or a trace.

use clap::Args;
use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_interface::{About, Failure, Info, Needs, Output, PropertyId, Selection, Truth};
use paramcheck_picture::{ChartStyle, chart};
use paramcheck_text::diagnostic::codes::input::UNSUPPORTED;

use crate::cli::command::{Command, Run};
use crate::cli::error::Error;
use crate::cli::model::{Input, Subject};
use crate::cli::options::{
    Destination, Full, Limits, ModelOptions, OUTPUT, PropertyOptions, StateOptions, TraceFile,
};
use crate::cli::outputs::{self, Format};
use crate::cli::session::Session;
use crate::cli::trace::Traced;
use crate::cli::{png, supervisor};
use crate::languages::TRANSITION_GRAPH;
use crate::library::default_options;

pub(super) const COMMAND: Command =
    Command::new::<Arguments>("draw", "Draw a model, an instance, a proof or a trace").without_verdict();

/// The sequence chart, which is available for every language.
pub(in crate::cli) const TRACE: Output =
    Output::new("trace", Needs::Trace, "the steps of a trace, as a sequence chart");

const SVG: Format = Format { name: "svg", extensions: &["svg"] };
const PNG: Format = Format { name: "png", extensions: &["png"] };
const DOT: Format = Format { name: "dot", extensions: &["dot", "gv"] };

/// The formats of this build, for the help.
const FORMATS: &str = if cfg!(feature = "png") {
    "svg (the default), png (for an output that ends in .png) and dot"
} else {
    "svg (the default) and dot"
};

#[derive(Args)]
#[command(after_help = format!(
    "The formats are {FORMATS}, for Graphviz.
--error highlights the components that make an error condition true.

Examples:
  paramcheck draw ring.rs -o node.svg
  paramcheck draw ring.rs --size 6 --marking \"Node#1=busy\"
  paramcheck draw ring.rs --trace trace.json
  paramcheck draw ring.rs --trace trace.json --step 2
  paramcheck draw ring.rs --what proof -p two_tokens
  paramcheck draw ring.rs --size 6 --what tree --as dot"
))]
struct Arguments {
    #[command(flatten)]
    model: ModelOptions,
    #[command(flatten)]
    properties: PropertyOptions,
    #[command(flatten)]
    scope: StateOptions,
    #[command(flatten)]
    limits: Limits,
    /// The picture to draw. The default is the trace or instance if one is given, or else the automata
    #[arg(long, value_name = "PICTURE", help_heading = OUTPUT)]
    what: Option<String>,
    /// Draw the state after the first K steps of the trace
    #[arg(long, value_name = "K", requires = "trace", allow_negative_numbers = true, help_heading = OUTPUT)]
    step: Option<usize>,
    /// The invariant to draw, as numbered by --why: 2, 2.3 for its third member, or all
    #[arg(long, value_name = "K", help_heading = OUTPUT)]
    set: Option<String>,
    #[command(flatten)]
    full: Full,
    #[command(flatten)]
    trace: TraceFile,
    #[command(flatten)]
    destination: Destination,
}

impl Run for Arguments {
    fn run(&self, session: &mut Session) -> Result<(), Error> {
        supervisor::enforce(self.limits);
        let input = self.model.single(session)?;
        let Destination { format, output } = &self.destination;
        let default = if output.as_deref().is_some_and(|path| PNG.matches(path)) { PNG } else { SVG };
        let name = format.as_deref().unwrap_or(default.name);
        let Some(format) = [SVG, PNG, DOT].into_iter().find(|format| format.name == name) else {
            return Err(Error::usage(format!(
                "there is no format `{name}` for pictures: use svg, png or dot"
            )));
        };
        self.trace.trace.iter().for_each(|path| outputs::protect(path));
        format.check_option("--output", output.as_deref(), session.languages)?;
        let picture = self.picture(input.language.info())?;
        let about = About {
            step: self.step,
            set: self.set.as_deref(),
            is_full: self.full.full,
            as_dot: format.name == DOT.name,
            ..About::default()
        };
        self.reject_unused_options(picture, &about)?;
        if input.language.info().graphs.contains(picture) {
            let graph = self.draw_graph(session, &input, picture, &about)?;
            return outputs::deliver_bytes(session, output.as_deref(), &graph);
        }

        let text = match &self.trace.trace {
            Some(path) => {
                let traced =
                    Traced::replayed(session, &input, path, &self.properties, &self.scope.instances)?;
                self.draw_trace(traced, picture, about)?
            }
            None => self.draw_model(session, &input, picture, about)?,
        };
        if format.name == PNG.name {
            return outputs::deliver_bytes(session, output.as_deref(), &png::render(&text)?);
        }
        outputs::deliver(session, output.as_deref(), &text)
    }
}

impl Arguments {
    /// Returns the picture that `--what` names. The default is the first picture that shows the given trace
    /// or instance.
    fn picture(&self, info: &'static Info) -> Result<&'static Output, Error> {
        let needs = match (&self.trace.trace, self.step) {
            (Some(_), None) => Needs::Trace,
            (Some(_), Some(_)) => Needs::Instance,
            (None, _) if self.scope.is_given() => Needs::Instance,
            (None, _) => Needs::Nothing,
        };
        let is_wanted =
            |picture: &Output| self.what.as_ref().map_or(picture.needs == needs, |name| picture.name == name);
        let graphs = if self.what.is_some() { info.graphs } else { &[] };
        let pictures = || info.pictures.iter().chain(graphs).chain([&TRACE]);
        if let Some(picture) = pictures().find(|picture| is_wanted(picture)) {
            return Ok(picture);
        }
        let subject = match (&self.what, needs) {
            (Some(name), _) => format!("picture `{name}`"),
            (None, Needs::Instance) => "picture of an instance or a state".to_owned(),
            (None, _) => "picture of the model".to_owned(),
        };
        let help =
            format!("the available pictures are {}", pictures().map(|picture| picture.name).join(", "));
        Err(Failure::unsupported(format!("there is no {subject} for {}", info.title), help).into())
    }

    fn reject_unused_options(&self, picture: &Output, about: &About<'_>) -> Result<(), Error> {
        let &Output { name, needs, .. } = picture;
        let has_trace = self.trace.trace.is_some();
        if needs == Needs::Trace && !has_trace {
            return Err(Error::usage(format!("the picture `{name}` needs --trace PATH")));
        }
        let is_static = matches!(needs, Needs::Nothing | Needs::ModelOrInstance);
        let unused = [
            ("--trace", has_trace && (is_static || needs == Needs::CheckResult)),
            ("--step", about.step.is_some() && needs != Needs::Instance),
            ("--set", about.set.is_some() && needs != Needs::CheckResult),
            ("--as dot", about.as_dot && needs == Needs::Trace),
            (
                "--marking",
                self.scope.marking.is_some() && matches!(needs, Needs::CheckResult | Needs::ModelOrInstance),
            ),
            ("an instance", self.scope.is_given() && needs == Needs::Nothing),
            ("a property", self.properties.is_given() && is_static && name != TRANSITION_GRAPH),
        ];
        match unused.into_iter().find(|&(_, is_unused)| is_unused) {
            Some((option, _)) => Err(Error::usage(format!(
                "{option} does not apply to the picture `{name}`; --what selects another picture"
            ))),
            None => Ok(()),
        }
    }

    /// Writes one of [`Info::graphs`].
    fn draw_graph(
        &self,
        session: &mut Session,
        input: &Input,
        graph: &Output,
        about: &About<'_>,
    ) -> Result<Vec<u8>, Error> {
        let name = graph.name;
        if !about.as_dot {
            return Err(Error::usage(format!(
                "the picture `{name}` is laid out by Graphviz: add `--as dot`"
            )));
        }
        if self.trace.trace.is_some() || self.scope.marking.is_some() || self.properties.is_given() {
            return Err(Error::usage(format!(
                "the picture `{name}` shows no trace, state or property; --what selects another picture"
            )));
        }

        let subject = Subject::load(session, input)?.narrow_to_state(&self.scope)?;
        Ok(subject.model.emit(name, about, &supervisor::budget())?)
    }

    fn draw_trace(&self, traced: Traced, picture: &Output, about: About<'_>) -> Result<String, Error> {
        let Traced { subject, mut trace, truth } = traced;
        let length = trace.steps.len();
        if let Some(step) = about.step.filter(|&step| step > length) {
            return Err(Error::usage(format!("--step {step}: the trace has the states 0 to {length}")));
        }
        let name = if self.properties.is_given() {
            trace.property.as_ref().map(|property| &property.name)
        } else {
            None
        };
        let selected = subject.model.properties().iter().position(|property| Some(&property.name) == name);
        // A caption must not claim a violation that replay has not confirmed.
        if truth != Some(Truth::Violated) {
            (trace.property, trace.witnesses) = (None, Vec::new());
        }
        if *picture == TRACE {
            let style = ChartStyle { is_full: about.is_full, is_animated: false };
            return Ok(chart(&trace, &style).map_err(Failure::from)?);
        }
        let properties = Vec::from_iter(selected.map(PropertyId::new));
        let about = About { properties: &properties, trace: Some(&trace), ..about };
        Ok(subject.model.draw(picture.name, &about, &supervisor::budget())?)
    }

    fn draw_model(
        &self,
        session: &mut Session,
        input: &Input,
        picture: &Output,
        about: About<'_>,
    ) -> Result<String, Error> {
        let mut subject = Subject::load(session, input)?;
        let budget = supervisor::budget();
        if picture.needs == Needs::Instance
            || picture.needs == Needs::ModelOrInstance && self.scope.is_given()
        {
            subject = subject.narrow_to_state(&self.scope)?;
            if let Some(family) = subject.model.family() {
                subject.model = family.select(&Selection::Typical, None, &budget)?;
            }
        }

        // A check may take long, so first find out whether the model has this picture for any result.
        if picture.needs == Needs::CheckResult
            && let Err(Failure::Input(error)) = subject.model.draw(picture.name, &about, &budget)
            && error.code == &UNSUPPORTED
        {
            return Err(Failure::Input(error).into());
        }

        let properties =
            if self.properties.is_given() { subject.select(session, &self.properties)? } else { Vec::new() };
        if properties.len() > 1 || (properties.is_empty() && picture.needs == Needs::CheckResult) {
            return Err(Error::usage(format!(
                "the picture `{}` shows one property: give one --property",
                picture.name
            )));
        }
        let mut result = None;
        if let (Needs::CheckResult, &[id]) = (picture.needs, &properties[..]) {
            // The result holds for all sizes. The selected instance only illustrates it.
            result = Some(subject.check_one(session, id, &default_options(), &budget)?);
            budget.check()?;
            subject = subject.narrow_to_state(&self.scope)?;
        }
        let about = About { properties: &properties, result: result.as_ref(), ..about };
        Ok(subject.model.draw(picture.name, &about, &budget)?)
    }
}
