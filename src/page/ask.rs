//! The call `ask`: verdicts and their evidence as a stream of events, the easy ones first.
//!
//! Nobody knows beforehand which question is hard. So each piece of work gets a short [`turn`], and what does not end
//! in it begins again, in a longer one, when all shorter turns are over. The last turn has the whole budget. The order
//! of events depends on the machine's speed; what they say does not, unless the budget ends.

mod turn;

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use paramcheck_rcheck::semantics::initial::{Unfit, initial_states};
use paramcheck_text::limits::Budget;
use paramcheck_verdict::rcheck::NoStart;

use super::decided::Decided;
use super::{
    Answer, Candidate, Evidence, Model, ModelAnswer, Question, Refusal, Subject, about, evidence, question,
    unknown,
};
use crate::report::rcheck::no_start;

/// What a turn is for.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Goal {
    Verdict,
    Evidence,
}

/// The turns in their order, each with its milliseconds, if it is limited.
const TURNS: [(Goal, Option<u64>); 7] = [
    (Goal::Verdict, Some(40)),
    (Goal::Evidence, Some(300)),
    (Goal::Verdict, Some(400)),
    (Goal::Verdict, Some(2_000)),
    (Goal::Evidence, Some(2_000)),
    (Goal::Evidence, None),
    (Goal::Verdict, None),
];

/// The request of [`ask`].
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AskRequest {
    /// The model.
    pub model: Model,
    /// The ids of questions; by default all.
    pub questions: Option<Vec<String>>,
    /// Whether evidence follows each verdict; by default it does.
    pub evidence: Option<bool>,
    /// Seconds for each question. Who makes the budgets applies it.
    pub time_limit: Option<f64>,
}

/// A line of the answer to [`ask`].
#[derive(Clone, Debug, Serialize)]
#[serde(tag = "event", rename_all = "lowercase")]
pub enum AskEvent {
    /// Comes first.
    Model {
        /// What there is in the model, without pictures.
        model: ModelAnswer,
    },
    /// A question takes long.
    Progress {
        /// The question.
        id: String,
        /// What is being done.
        text: String,
    },
    /// A question is decided.
    Verdict {
        /// The verdict.
        answer: Answer,
    },
    /// Follows the verdict on an open error. The evidence has it again, with advice.
    Candidate {
        /// The question.
        id: String,
        /// What could not be excluded.
        candidate: Candidate,
    },
    /// Comes some time after the verdict.
    Evidence {
        /// The question.
        id: String,
        /// What shows the verdict.
        evidence: Evidence,
    },
    /// Comes last, unless the call is refused.
    Done,
}

/// Answers the questions of a model; one with errors has none. `budget` gives a fresh one for each piece of work.
///
/// # Errors
/// There is no such question, or the system can't start. Or evidence did not pass its check: that question has no
/// verdict, and the others were answered.
pub fn ask(
    request: &AskRequest,
    budget: &dyn Fn() -> Budget,
    emit: &(dyn Fn(AskEvent) + Sync),
) -> Result<(), Refusal> {
    let (subject, model) = about::read(&request.model, &budget())?;
    let questions = &model.questions.clone();
    emit(AskEvent::Model { model });
    if let Some(subject) = &subject {
        let asked: Vec<usize> = match &request.questions {
            Some(ids) => ids.iter().map(|id| question::position(questions, id)).collect::<Result<_, _>>()?,
            None => (0..questions.len()).collect(),
        };
        // Found in a short turn, this refusal would be thrown away and found again for every property.
        if let Subject::Rcheck { system, .. } = subject
            && let Err(why @ (Unfit::TooManyInitial | Unfit::NoValue(..))) = initial_states(system, &budget())
        {
            return Err(no_start(NoStart::Unfit(why)).into());
        }
        let waiting = asked.into_iter().map(|position| ((0, position), None)).collect();
        let decide = &|position, budget: &Budget| Decided::new(subject, position, budget);
        Queue { subject, questions, decide, has_evidence: request.evidence != Some(false), waiting, emit }
            .run(budget)?;
    }
    emit(AskEvent::Done);
    Ok(())
}

/// The work that is left of a call.
struct Queue<'a> {
    subject: &'a Subject,
    questions: &'a [Question],
    decide: &'a dyn Fn(usize, &Budget) -> Result<Decided<'a>, Refusal>,
    has_evidence: bool,
    /// By turn and position of the question: its verdict, once there is one.
    waiting: BTreeMap<(usize, usize), Option<Decided<'a>>>,
    emit: &'a (dyn Fn(AskEvent) + Sync),
}

impl<'a> Queue<'a> {
    fn run(mut self, budget: &dyn Fn() -> Budget) -> Result<(), Refusal> {
        let mut outcome = Ok(());
        while let Some((place, decided)) = self.waiting.pop_first() {
            outcome = outcome.and(self.work(place, decided, budget));
        }
        outcome
    }

    /// Gives a question its turn.
    fn work(
        &mut self,
        (turn, position): (usize, usize),
        decided: Option<Decided<'a>>,
        fresh: &dyn Fn() -> Budget,
    ) -> Result<(), Refusal> {
        let (subject, emit, id) = (self.subject, self.emit, &self.questions[position].id);
        // Who is alone holds nobody up.
        let length = TURNS[turn].1.filter(|_| !self.waiting.is_empty()).map(Duration::from_millis);
        let tell = |text| emit(AskEvent::Progress { id: id.clone(), text });
        if let Some(decided) = decided {
            match turn::take(fresh(), length, &|_| (), |budget| evidence::of(subject, &decided, budget)) {
                Some(evidence) => emit(AskEvent::Evidence { id: id.clone(), evidence: evidence? }),
                None => self.wait(turn, position, Some(decided)),
            }
        } else if let Some(decided) =
            turn::take(fresh(), length, &tell, |budget| (self.decide)(position, budget))
        {
            let decided = decided?;
            emit(AskEvent::Verdict { answer: decided.answer(id)? });
            if self.has_evidence {
                if let Some(candidate) = unknown::early_candidate(&decided, &fresh()) {
                    emit(AskEvent::Candidate { id: id.clone(), candidate });
                }
                self.wait(0, position, Some(decided));
            }
        } else {
            tell("takes longer; easier questions go first".to_owned());
            self.wait(turn, position, None);
        }
        Ok(())
    }

    /// Lets a question wait for the next turn after `turn` that is for what it lacks.
    fn wait(&mut self, turn: usize, position: usize, decided: Option<Decided<'a>>) {
        let goal = if decided.is_some() { Goal::Evidence } else { Goal::Verdict };
        let next = (turn + 1..TURNS.len()).find(|&next| TURNS[next].0 == goal);
        self.waiting.extend(next.map(|next| ((next, position), decided)));
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Mutex;

    use super::*;

    type Seen = Mutex<Vec<String>>;

    /// Asks both questions of the token ring; `before` is done each time before the first is decided.
    fn ring(before: impl Fn(&Seen, &Budget) -> Result<(), Refusal>) -> (Vec<String>, Result<(), Refusal>) {
        let subject = &Subject::read(&Model::new("ring.rs", include_str!("../../examples/ring.rs"))).unwrap();
        let seen = Seen::default();
        let emit = &|event| match event {
            AskEvent::Verdict { answer } => seen.lock().unwrap().push(answer.id),
            AskEvent::Evidence { id, .. } => seen.lock().unwrap().push(format!("why {id}")),
            _ => {}
        };
        let decide = &|position, budget: &Budget| {
            if position == 0 {
                before(&seen, budget)?;
            }
            Decided::new(subject, position, budget)
        };
        let (questions, waiting) = (&question::all(subject), [((0, 0), None), ((0, 1), None)].into());
        let end =
            Queue { subject, questions, decide, has_evidence: true, waiting, emit }.run(&Budget::unlimited);
        (seen.into_inner().unwrap(), end)
    }

    #[test]
    fn a_hard_question_holds_up_neither_verdict_nor_evidence_of_an_easy_one() {
        let (seen, end) = ring(|seen, budget| {
            while seen.lock().unwrap().len() < 2 {
                budget.check()?;
                std::thread::sleep(Duration::from_millis(1));
            }
            Ok(())
        });
        assert_eq!(seen, ["exclusion", "why exclusion", "deadlock", "why deadlock"]);
        assert_eq!(end, Ok(()));
    }

    #[test]
    fn a_bug_is_no_verdict_and_the_others_are_answered() {
        let (seen, end) = ring(|_, _| Err(Refusal::bug("forged")));
        assert_eq!(seen, ["exclusion", "why exclusion"]);
        assert_eq!(end.unwrap_err().message, "internal bug: forged");
    }
}
