/** The page: the gallery, or one of its models. */
import { useEffect } from "preact/hooks";
import type { Gallery } from "../api";
import { Failure, Waiting } from "../parts/Loaded";
import { useLoad } from "../util/hooks";
import { fileName } from "../util/words";
import { call } from "./client";
import { ownModels } from "./drafts";
import { Home } from "./Home";
import { usePath } from "./route";
import { Workspace } from "./Workspace";

export function App() {
  const { value, error } = useLoad((signal) => call("gallery", {}, signal), []);
  if (value) return <Routed gallery={value} />;
  return <main class="sheet">{error ? <Failure error={error} /> : <Waiting text="Loading" />}</main>;
}

function Routed({ gallery }: { gallery: Gallery }) {
  const path = usePath(gallery.open);
  const models = [...ownModels(), ...gallery.models];
  const example = models.find((candidate) => candidate.path === path);
  const title = example ? fileName(example.path) : gallery.title;
  useEffect(() => {
    document.title = `${title} · paramcheck`;
  }, [title]);
  if (example) return <Workspace key={path} example={example} models={models} />;
  return <Home gallery={{ ...gallery, models }} missing={path} />;
}
