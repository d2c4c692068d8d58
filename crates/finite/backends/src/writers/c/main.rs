//! `main`.

use indoc::formatdoc;

use super::{Mode, Shape, Target, Writer};

impl Writer<'_> {
    /// Whether this is the step of a proof by induction.
    pub(super) fn is_step(&self) -> bool {
        self.mode != Mode::Standalone && matches!(self.options.shape, Shape::Step(_))
    }

    pub(super) fn main(&self, text: &mut String) {
        let Target::Verifier(_) = self.options.target else { return self.standalone_main(text) };
        if let Some(states) = self.invariant {
            return self.invariant_main(states, text);
        }

        let allowed = match self.program.structure.assumption {
            Some(_) => "    if (!allowed()) {\n        return 0;\n    }\n",
            None => "",
        };
        let save = if self.mode == Mode::Lasso { "        save();\n" } else { "" };
        let body = match (self.mode, self.options.shape) {
            (Mode::Termination, _) if self.program.structure.fault.is_some() => formatdoc! {"
                    /* the steps to take after the condition has held, in search of a runtime error */
                    long long extra_steps = {any};
                    int has_held = 0;

                    init();
                {allowed}    while (!runtime_error()) {{
                        has_held = has_held || holds();
                        if (has_held) {{
                            if (extra_steps <= 0 || stuck()) {{
                                return 0;
                            }}
                            extra_steps--;
                        }} else if (stuck()) {{
                            break;
                        }}
                        next();
                        step();
                    }}
                    for (;;) {{
                        /* a runtime error, or a run that ends without the condition */
                    }}
            ", any = self.any("long long")},
            (Mode::Termination, _) => formatdoc! {"
                    init();
                {allowed}    while (!holds()) {{
                        if (stuck()) {{
                            for (;;) {{
                                /* a run that ends without the condition */
                            }}
                        }}
                        next();
                        step();
                    }}
                    return 0;
            "},
            (_, Shape::Loop) => formatdoc! {"
                    init();
                    check();
                    for (;;) {{
                {save}        next();
                        step();
                        check();
                    }}
            "},
            (_, Shape::Base(steps)) => formatdoc! {"
                    unsigned step_number;

                    init();
                    check();
                    for (step_number = 0; step_number < {steps}; step_number++) {{
                {save}        next();
                        step();
                        check();
                    }}
                    return 0;
            "},
            (_, Shape::Step(steps)) => return self.step_main(steps.max(1), text),
        };
        text.push_str(&format!("\nint main(void)\n{{\n{body}}}\n"));
    }

    fn step_main(&self, steps: u32, text: &mut String) {
        self.past(text);
        let [save, avoid] = match self.mode {
            Mode::Lasso => ["        save();\n", "    assume(!holds());\n"],
            _ => [""; 2],
        };
        let inside = avoid.replace("    ", "        ");
        let (before, after) = if self.remembered().is_some() {
            (
                "        remember(step_number);\n",
                "            for (other = 0; other <= step_number; other++) {\n                \
                 assume(differs(other));\n            }\n",
            )
        } else {
            ("", "")
        };
        let other = if after.is_empty() { "" } else { "    unsigned other;\n" };
        text.push_str(&formatdoc! {"

            int main(void)
            {{
                unsigned step_number;
            {other}
                init();
            {avoid}    assume(!violated());
                for (step_number = 0; step_number < {steps}; step_number++) {{
            {before}{save}        next();
                    step();
            {inside}        if (step_number < {last}) {{
                        assume(!violated());
            {after}        }}
                }}
                if (violated()) {{
                    reach_error();
                }}
                return 0;
            }}
        ", last = steps - 1});
    }
}
