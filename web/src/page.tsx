/** The entry point of the page that `paramcheck serve` shows. */
import { render } from "preact";
import { App } from "./live/App";
import { restoreTheme } from "./util/theme";
import "./style/shared.css";
import "./style/workspace.css";
import "./style/print.css";

restoreTheme();
render(<App />, document.getElementById("app")!);
