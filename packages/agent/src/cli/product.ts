/** The name of this program in printed texts. */
export const PRODUCT_NAME = 'Konsul';
