// Assignability alone cannot compare two releases. It misses a removed optional field and the
// narrowed parameter of a method, and it refuses a new event and every class with private fields.
// So this file pairs the parts of two types, and asks the compiler about the primitive ones.
import ts from 'typescript';

/**
 * A program passes a value to Konsul (`input`) or gets it (`output`). With `unknown`, only the rules
 * that hold for both directions apply.
 */
export type Direction = 'input' | 'output' | 'unknown';

const REVERSE = { input: 'output', output: 'input', unknown: 'unknown' } as const;
const ABSENT = ts.TypeFlags.Undefined | ts.TypeFlags.Null | ts.TypeFlags.Void;
const LITERAL = ts.TypeFlags.StringLiteral | ts.TypeFlags.NumberLiteral;
/** A generic type can contain ever new instances of itself, so the comparison needs a bound. */
const NESTING_MAX = 2;

/**
 * Interfaces whose objects programs get from Konsul, and pass back to it. Like classes, they may gain
 * required members, since no program builds one from nothing.
 */
const MADE_BY_KONSUL =
  /^(Agent|Client|Cluster|ConnectionPool|FederationRouter|PortListener|Raft|Replicator|RpcServer|Serf|Store|StoreMap|Swim|TlsCredentials|\w+Config)$/;

/**
 * The inside of the agent's store. No package exports these types: they only occur in those of the
 * endpoints that `Agent.requester` takes, as the agent's DESIGN.md says.
 */
const STORE_TYPES = /^(RadixNode|Page|StateTransaction|Table)$/;

function isOfStore(symbol: ts.Symbol | undefined): boolean {
  const file = symbol?.declarations?.[0]?.getSourceFile().fileName ?? '';
  return file.includes('/agent/src/store/') && STORE_TYPES.test(symbol?.name ?? '');
}

interface Place {
  /** The name in messages, such as `SerfOptions.tags`. */
  readonly path: string;
  readonly direction: Direction;
}

/** Finds the differences between two types that can break a program written for the older one. */
export class TypeComparison {
  readonly #checker: ts.TypeChecker;
  readonly #known = new Map<ts.Type, Map<ts.Type, Partial<Record<Direction, string[]>>>>();
  readonly #open: ts.Symbol[] = [];

  constructor(checker: ts.TypeChecker) {
    this.#checker = checker;
  }

  breaks(released: ts.Type, present: ts.Type, place: Place): string[] {
    if (released === present) return [];
    const olds = this.#variantsOf(released);
    const news = this.#variantsOf(present);
    const isOutput = place.direction === 'output';
    const [olderText, newerText] = [released, present].map(
      (type) => () => this.#checker.typeToString(type),
    );
    const changed = (): string[] => [`${place.path} was ${olderText?.()}, and is ${newerText?.()}`];
    if (isOutput && !news.every((type) => this.#isExpected(type, olds))) return changed();
    return olds.flatMap((old, at) => {
      if (news.includes(old) || (place.direction !== 'input' && old.flags & ABSENT)) return [];
      const isCovered = (type: ts.Type): boolean =>
        !(isObject(old) && isObject(type)) && this.#checker.isTypeAssignableTo(old, type);
      if (news.some(isCovered)) return [];
      if (!isObject(old)) return changed();
      // The variant at the same position is most likely the right one.
      const candidates = [...news.slice(at), ...news.slice(0, at)].filter(isObject);
      let fewest: string[] | undefined;
      for (const candidate of candidates) {
        const found = this.#objectBreaks(old, candidate, place);
        if (found.length === 0) return [];
        if (fewest === undefined || found.length < fewest.length) fewest = found;
      }
      return fewest ?? changed();
    });
  }

  /** The members of a union. A type parameter stands for its constraint, a branded type for its base. */
  #variantsOf(type: ts.Type): readonly ts.Type[] {
    if (type.isUnion()) return type.types.flatMap((each) => this.#variantsOf(each));
    if (!(type.flags & (ts.TypeFlags.Instantiable | ts.TypeFlags.Intersection))) {
      return [type.flags & ts.TypeFlags.UniqueESSymbol ? this.#checker.getESSymbolType() : type];
    }
    const bound = this.#checker.getBaseConstraintOfType(type) ?? this.#checker.getUnknownType();
    if (bound !== type) return this.#variantsOf(bound);
    return [(type.isIntersection() && type.types.find((each) => !isObject(each))) || type];
  }

  /** Whether a program can cope with a variant of an output. Lists of words or events may grow. */
  #isExpected(type: ts.Type, olds: readonly ts.Type[]): boolean {
    return olds.some(
      (old) =>
        (isObject(old) && isObject(type)) ||
        old.flags & type.flags & LITERAL ||
        old.flags & ts.TypeFlags.Void ||
        this.#checker.isTypeAssignableTo(type, old),
    );
  }

  #objectBreaks(old: ts.Type, next: ts.Type, outer: Place): string[] {
    const { symbol } = old;
    if (isOfStore(symbol)) return [];
    if (this.#isSameContainer(old, next, outer.direction)) {
      const items = this.#checker.getTypeArguments(next as ts.TypeReference);
      return this.#checker
        .getTypeArguments(old as ts.TypeReference)
        .flatMap((item, at) => this.breaks(item, items[at] ?? item, outer));
    }
    const isNamed = symbol !== undefined && !symbol.name.startsWith('__');
    const isType = isNamed && (symbol.flags & ts.SymbolFlags.Type) !== 0;
    const isMade =
      isType && (symbol.flags & ts.SymbolFlags.Class || MADE_BY_KONSUL.test(symbol.name));
    if (isMade && outer.direction !== 'output' && this.#isExtendedBy(next, symbol.name)) return [];
    const direction = isMade && outer.direction === 'input' ? 'unknown' : outer.direction;
    const place = { path: isType ? symbol.name : outer.path, direction };
    const partners = this.#known.get(old) ?? new Map<ts.Type, { [D in Direction]?: string[] }>();
    const results = partners.get(next) ?? {};
    this.#known.set(old, partners.set(next, results));
    if (results[direction] !== undefined) return results[direction];
    if (isNamed && this.#open.filter((open) => open === symbol).length >= NESTING_MAX) return [];
    // A type that contains itself finds this empty result.
    results[direction] = [];
    this.#open.push(symbol);
    const found = [...this.#memberBreaks(old, next, place), ...this.#callBreaks(old, next, place)];
    this.#open.pop();
    results[direction] = [...new Set(found)];
    return results[direction];
  }

  /** Whether the present interface `name` extends a type, so that a parameter of that type takes it, too. */
  #isExtendedBy({ symbol }: ts.Type, name: string): boolean {
    const checker = this.#checker;
    const file = symbol?.declarations?.[0]?.getSourceFile();
    const module = file && checker.getSymbolAtLocation(file);
    const present = module && checker.tryGetMemberInModuleExports(name, module);
    const bases = present && checker.getDeclaredTypeOfSymbol(present).getBaseTypes();
    return bases?.some((base) => base.symbol === symbol) === true;
  }

  /** Whether both are the same generic type of a library, so that only their arguments can differ. */
  #isSameContainer(old: ts.Type, next: ts.Type, direction: Direction): boolean {
    if (this.#checker.isArrayType(old) && this.#checker.isArrayType(next)) {
      const wider = direction === 'input' ? next : old;
      if (direction === 'unknown' || wider.symbol.name === 'ReadonlyArray') return true;
    }
    const { objectFlags, target } = old as ts.TypeReference;
    return (
      (objectFlags & ts.ObjectFlags.Reference) !== 0 && target === (next as ts.TypeReference).target
    );
  }

  #memberBreaks(old: ts.Type, next: ts.Type, { path, direction }: Place): string[] {
    const checker = this.#checker;
    const [olds, news] = [membersOf(old), membersOf(next)];
    const changed = [...olds].flatMap(([name, before]) => {
      const after = news.get(name);
      const place = { path: `${path}.${name}`, direction };
      if (after === undefined) return [`${place.path} is removed`];
      if (direction === 'input' && isOptional(before) && !isOptional(after)) {
        return [`${place.path} is made required`];
      }
      return this.breaks(checker.getTypeOfSymbol(before), checker.getTypeOfSymbol(after), place);
    });
    const added = [...news]
      .filter(([name, member]) => direction === 'input' && !olds.has(name) && !isOptional(member))
      .map(([name]) => `${path}.${name} is new and required`);
    const indexed = checker.getIndexInfosOfType(old).flatMap(({ keyType, type }) => {
      const after = checker.getIndexInfosOfType(next).find((info) => info.keyType === keyType);
      const place = { path: `${path}[]`, direction };
      return after === undefined
        ? [`${place.path} is removed`]
        : this.breaks(type, after.type, place);
    });
    return [...changed, ...added, ...indexed];
  }

  /** Each former overload needs a present one that can stand in for it. */
  #callBreaks(old: ts.Type, next: ts.Type, place: Place): string[] {
    return [ts.SignatureKind.Call, ts.SignatureKind.Construct].flatMap((kind) => {
      const overloads = this.#checker.getSignaturesOfType(next, kind);
      return this.#checker.getSignaturesOfType(old, kind).flatMap((before, at) => {
        const against = (after: ts.Signature): string[] =>
          this.#signatureBreaks(before, after, place);
        const likely = overloads[at];
        const found = likely === undefined ? [`${place.path}() is removed`] : against(likely);
        return found.length > 0 && overloads.every((each) => against(each).length > 0) ? found : [];
      });
    });
  }

  #signatureBreaks(old: ts.Signature, next: ts.Signature, { path, direction }: Place): string[] {
    if (direction === 'output' && requiredCount(next) > requiredCount(old)) {
      return [`${path}() needs more arguments`];
    }
    const parameters = old.parameters.flatMap(({ name }, at) => {
      const place = { path: `${path}(${name})`, direction: REVERSE[direction] };
      if (at >= next.parameters.length) return [`${place.path} is removed`];
      return this.breaks(
        old.getTypeParameterAtPosition(at),
        next.getTypeParameterAtPosition(at),
        place,
      );
    });
    const result = { path: `${path}()`, direction };
    return [...parameters, ...this.breaks(old.getReturnType(), next.getReturnType(), result)];
  }
}

function isObject({ flags }: ts.Type): boolean {
  return (flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection)) !== 0;
}

function isOptional({ flags }: ts.Symbol): boolean {
  return (flags & ts.SymbolFlags.Optional) !== 0;
}

/** The public members. The compiler numbers those with a symbol as key; the number is dropped. */
function membersOf(type: ts.Type): Map<string, ts.Symbol> {
  const members = type.getProperties().filter(({ name }) => !name.startsWith('#'));
  return new Map(members.map((member) => [member.name.replace(/@\d+$/, ''), member]));
}

function requiredCount({ parameters }: ts.Signature): number {
  return parameters.filter(
    ({ valueDeclaration: node }) =>
      node !== undefined && ts.isParameter(node) && !node.questionToken && !node.dotDotDotToken,
  ).length;
}
