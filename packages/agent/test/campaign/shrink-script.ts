import { shrinkPlan } from '@konsul/simulation';
import { SIZES } from './generate-script.js';
import type { Script, Shape } from './script.js';

const TRY_COUNT_MAX = 30;
/** Simpler shapes, in the order in which they are tried. */
const SIMPLIFICATIONS: readonly Partial<Shape>[] = [SIZES.small, { topology: 'wan' }];

/** Finds a script with fewer and shorter steps, and a simpler shape, that still fails. */
export async function shrinkScript(
  script: Script,
  fails: (script: Script) => Promise<boolean>,
): Promise<Script> {
  let { shape } = script;
  for (const simplification of SIMPLIFICATIONS) {
    const simpler = {
      ...shape,
      ...simplification,
      // The services of discovery run on the client agents.
      ...(shape.isDiscovery && { clientCount: shape.clientCount }),
    };
    const isOther = JSON.stringify(simpler) !== JSON.stringify(shape);
    if (isOther && fitsInto(script, simpler) && (await fails({ ...script, shape: simpler })))
      shape = simpler;
  }
  const steps = await shrinkPlan(
    script.steps,
    (fewer) => fails({ ...script, shape, steps: fewer }),
    {
      tryCountMax: TRY_COUNT_MAX,
    },
  );
  return { ...script, shape, steps };
}

/** Whether a shape has all agents that the steps name. */
function fitsInto({ steps }: Script, { serverCount, clientCount }: Shape): boolean {
  return [...JSON.stringify(steps).matchAll(/-(server|client)(\d+)/g)].every(
    ([, kind, number]) => Number(number) <= (kind === 'server' ? serverCount : clientCount),
  );
}
