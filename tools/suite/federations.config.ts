import { FEDERATION_TESTS, PROCESS_TESTS, suite } from './suite.js';

export default suite([{ name: 'federations', include: FEDERATION_TESTS, exclude: PROCESS_TESTS }]);
