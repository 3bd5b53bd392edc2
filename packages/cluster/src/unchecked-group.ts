import type { Group, SubmitOptions } from './group.js';

/** Types are compared to this depth, which ends the comparison of recursive ones. */
type DepthMax = 6;

/** Includes `true` if a value of the type `Given` can be a `Wanted`. It distributes over both unions. */
type MayBe<Given, Wanted, Path extends 0[] = []> = unknown extends Given
  ? true
  : Path['length'] extends DepthMax
    ? true
    : Given extends Wanted
      ? true
      : Wanted extends unknown
        ? [Given, Wanted] extends [object, object]
          ? ObjectMayBe<Given, Wanted, [...Path, 0]>
          : Wanted extends Given
            ? true
            : false
        : never;

type ObjectMayBe<Given, Wanted, Path extends 0[]> = object extends Given
  ? true
  : [Given, Wanted] extends [readonly (infer Item)[], readonly (infer WantedItem)[]]
    ? MayBe<Item, WantedItem, Path>
    : [UnfitKey<Given, Wanted, Path>] extends [never]
      ? true
      : false;

/** The fields of `Wanted` that `Given` lacks, or has with another type. */
type UnfitKey<Given, Wanted, Path extends 0[]> = {
  [Key in keyof Wanted]-?: Key extends keyof Given
    ? true extends MayBe<Given[Key], Wanted[Key], Path>
      ? never
      : Key
    : undefined extends Wanted[Key]
      ? never
      : Key;
}[keyof Wanted];

/** Leaves a proper command to the other signature, which also finds a misspelt optional field. */
type PossibleCommand<Given, Command> = [Given] extends [Command]
  ? never
  : true extends MayBe<Given, Command>
    ? unknown
    : never;

/** A group without the option `commands`. Its commands have the type that `apply` takes. */
export interface UncheckedGroup<Command, Answer> extends Group<Command, Answer> {
  /**
   * Also takes a value of a wider type, such as `unknown`, or `{ type: string }` in place of
   * `{ type: 'add' }`. Nothing checks it while the program runs.
   */
  submit<const Given>(
    command: Given & PossibleCommand<Given, Command>,
    options?: SubmitOptions,
  ): Promise<Answer>;
  /** As {@link Group.submit}. */
  submit(command: Command, options?: SubmitOptions): Promise<Answer>;
}
