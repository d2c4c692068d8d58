/** Builds an instance interactively: each click applies a rule to a node of the rewriting tree. */
import type { GrownNode, Growth, ModelText } from "../api";
import { call } from "../live/client";
import { Button } from "../parts/controls";
import { Loaded } from "../parts/Loaded";
import { Figures } from "../picture/Figure";
import { useLoad, useStateOf } from "../util/hooks";
import { count } from "../util/words";
import type { Simulation } from "./useSimulation";

export const OPEN: Growth = { rule: null, children: [] };

const growthOf = ({ rule, children }: GrownNode): Growth =>
  rule ? { rule, children: children.map(growthOf) } : OPEN;

export function Grow({
  model,
  tree,
  onTree,
  onSimulate,
}: {
  model: ModelText;
  tree: Growth;
  onTree: (tree: Growth) => void;
  onSimulate: (simulation: Simulation) => void;
}) {
  const grown = useLoad((signal) => call("grow", { model, tree }, signal), [model, tree]);
  const [pointed, setPointed] = useStateOf<string[]>(grown.value, []);
  return (
    <>
      <div class="row controls">
        <Button isDisabled={tree.rule === null} onClick={() => onTree(OPEN)}>
          Restart
        </Button>
        <Button
          isDisabled={grown.isPending || !grown.value}
          onClick={() => onSimulate({ instance: { tree: grown.value?.instance } })}
        >
          Open in simulator
        </Button>
      </div>
      <Loaded from={grown} doing="Growing">
        {({ root, is_complete, size, pending, pictures }) => (
          <>
            <p role="status">
              {is_complete
                ? `Complete, with ${count(size, "component")}.`
                : "Choose a rule for each open node. The faded part of the picture is the smallest completion."}
            </p>
            <div class="pair">
              <ul class="growth" aria-label="Rewriting tree" onMouseLeave={() => setPointed([])}>
                <Node node={root} onGrow={onTree} onPoint={setPointed} />
              </ul>
              <div class="stack following">
                <Figures pictures={pictures} marks={{ pending, pointed }} />
              </div>
            </div>
          </>
        )}
      </Loaded>
    </>
  );
}

function Node({
  node,
  onGrow,
  onPoint,
}: {
  node: GrownNode;
  onGrow: (growth: Growth) => void;
  onPoint: (keys: string[]) => void;
}) {
  const own = growthOf(node);
  const point = () => onPoint(node.keys);
  return (
    <li>
      <div class={node.rule ? "node row tight" : "node open"} onMouseEnter={point} onFocusIn={point}>
        <b>{node.predicate}</b>
        {node.rules.map(({ name, text, calls }) => (
          <button
            title={text}
            aria-pressed={name === node.rule}
            onClick={() =>
              onGrow(name === node.rule ? OPEN : { rule: name, children: Array(calls).fill(OPEN) })
            }
          >
            {name} {!node.rule && <code>{text}</code>}
          </button>
        ))}
      </div>
      {own.children.length > 0 && (
        <ul>
          {node.children.map((child, index) => (
            <Node
              node={child}
              onPoint={onPoint}
              onGrow={(growth) => onGrow({ ...own, children: own.children.with(index, growth) })}
            />
          ))}
        </ul>
      )}
    </li>
  );
}
