// Nothing tells a restored test copy from a real recovery, so each plan that opens a primary warns.

const HARM = 'its writes can reach production. Restore it with -isolated instead.';

export const NO_TEST_COPY: string = `Do not promote a test copy: ${HARM}`;
export const NO_FORCED_TEST_COPY: string = `Do not use -force on a test copy: ${HARM}`;
