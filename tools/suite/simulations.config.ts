import { SIMULATION_TESTS } from './simulation-tests.js';
import { suite } from './suite.js';

export default suite([{ name: 'simulations', include: SIMULATION_TESTS, isSimulated: true }]);
