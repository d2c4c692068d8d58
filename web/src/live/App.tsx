/** The page: the gallery, or one of its models. */
import { useEffect, useState } from "preact/hooks";
import type { Example, Gallery } from "../api";
import { Failure, Waiting } from "../parts/Loaded";
import { useLoad } from "../util/hooks";
import { fileName } from "../util/words";
import { call } from "./client";
import { addOwn, ownModels } from "./drafts";
import { carriesModel, modelOf } from "./link";
import { Home } from "./Home";
import { GALLERY, hrefOf, pathOf, useHash } from "./route";
import { Workspace } from "./Workspace";

export function App() {
  const { value, error } = useLoad((signal) => call("gallery", {}, signal), []);
  const hash = useHash();
  const linked = useLoad(carriesModel(hash) ? () => openLink(hash) : null, [hash]);
  if (value && !carriesModel(hash)) return <Routed loaded={value} path={hash ? pathOf(hash) : value.open} />;
  return (
    <main class="sheet stack">
      {error || linked.error ? <Failure error={error ?? linked.error} /> : <Waiting text="Loading" />}
      {linked.error && <a href={GALLERY}>All models</a>}
    </main>
  );
}

async function openLink(hash: string) {
  location.replace(hrefOf(addOwn(await modelOf(hash), "Opened from a link.")));
}

function Routed({ loaded, path }: { loaded: Gallery; path: string | null }) {
  const [gallery, setGallery] = useState(loaded);
  const models = [...ownModels(), ...gallery.models];
  const example = models.find((candidate) => candidate.path === path);
  const title = example ? fileName(example.path) : gallery.title;
  useEffect(() => {
    document.title = `${title} · paramcheck`;
  }, [title]);
  function setText(text: string) {
    const change = (own: Example) => (own.path === path ? { ...own, model: { ...own.model, text } } : own);
    setGallery((latest) => ({ ...latest, models: latest.models.map(change) }));
  }
  const hasFile = example && gallery.is_writable && gallery.models.includes(example);
  if (example) return <Workspace key={path} example={example} onFileText={hasFile ? setText : undefined} />;
  return <Home gallery={{ ...gallery, models }} missing={path} />;
}
