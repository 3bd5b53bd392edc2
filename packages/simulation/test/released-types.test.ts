import { expectTypeOf, it } from 'vitest';
import type { FaultPlan, FaultPlanOptions, generateFaultPlan } from '../src/index.js';

it('types that are derived from generateFaultPlan have no resets', () => {
  expectTypeOf<ReturnType<typeof generateFaultPlan>>().toEqualTypeOf<FaultPlan>();
  expectTypeOf<Parameters<typeof generateFaultPlan>[1]>().toEqualTypeOf<FaultPlanOptions>();
});
