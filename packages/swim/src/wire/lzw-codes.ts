/** Number of literal codes: each stands for the byte with the same value. */
export const LITERAL_COUNT = 256;
/** The code that clears the table and resets the code width to `FIRST_WIDTH_BITS`. */
export const CLEAR_CODE: number = LITERAL_COUNT;
/** The code that ends the data. The codes of table entries begin right after it. */
export const END_CODE: number = LITERAL_COUNT + 1;
/** Width of the codes while the table is empty. */
export const FIRST_WIDTH_BITS = 9;
/** Largest width of a code. */
export const WIDTH_BITS_MAX = 12;
/** Number of different codes that fit into the largest width. */
export const CODE_COUNT_MAX: number = 1 << WIDTH_BITS_MAX;
