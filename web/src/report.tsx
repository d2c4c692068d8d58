/** The entry point of a report: unpacks the embedded results and shows them. */
import { render } from "preact";
import type { Report } from "./api";
import { Failure } from "./parts/Loaded";
import { restoreTheme } from "./util/theme";
import { ReportView } from "./written/ReportView";
import "./style/shared.css";
import "./style/print.css";

async function unpack(base64: string): Promise<Report> {
  const bytes = Uint8Array.from(atob(base64), (letter) => letter.charCodeAt(0));
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"))).json();
}

restoreTheme();
const app = document.getElementById("app")!;
unpack(document.getElementById("data")?.textContent ?? "").then(
  (report) => render(<ReportView report={report} />, app),
  () =>
    render(
      <Failure error={new Error("This report is damaged, or the browser is too old to show it.")} />,
      app,
    ),
);
