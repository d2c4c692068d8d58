/** The entry of the page that `paramcheck serve` shows. */
import { render } from "preact";
import { App } from "./live/App";
import "./style/shared.css";
import "./style/workspace.css";
import "./style/print.css";

render(<App />, document.getElementById("app")!);
