import {
  eachField,
  type PlainField,
  type PlainPart,
  type PlainTable,
} from '../config/plain-fields.js';
import * as message from '../store/message.js';

const fieldTypes: Readonly<Record<PlainField['type'], (number: number) => object>> = {
  text: message.text,
  flag: message.flag,
  count: message.count,
  duration: message.decimal,
  texts: message.texts,
  textMap: message.textsByName,
};

/** Builds the codec's field definitions from a table of plain fields; see {@link PlainField}. */
export function plainRecord<Table extends PlainTable>(
  table: Table,
): message.Fields<PlainPart<Table>> {
  const fields = eachField(table, ({ name, type, number }) => {
    if (number === undefined) throw new RangeError(`${name} has no number`);
    return [name, fieldTypes[type](number)];
  });
  return fields as unknown as message.Fields<PlainPart<Table>>;
}
