// Programs that were written against a release must still compile. The type checker runs this test.
import type { CallContext } from '@konsul/rpc';
import { expectTypeOf, test } from 'vitest';
import type { Attempt, CallPool, RoutedCallOptions } from '../index.js';

test("a program's own pool may pass the signal of a call to Node", () => {
  type Options = NonNullable<Parameters<CallPool['call']>[3]>;
  expectTypeOf<Options['signal']>().toEqualTypeOf<AbortSignal | undefined>();
});

test("a program's wrapper of callDatacenter may pass the signal of its options to Node", () => {
  expectTypeOf<RoutedCallOptions<string>['signal']>().toEqualTypeOf<AbortSignal | undefined>();
});

test("a program's tests may make attempts and contexts without a cancellation", () => {
  expectTypeOf<Omit<Attempt, 'cancellation'>>().toExtend<Attempt>();
  expectTypeOf<Omit<CallContext, 'cancellation'>>().toExtend<CallContext>();
});
