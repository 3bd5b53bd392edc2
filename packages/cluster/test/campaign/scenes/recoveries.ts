import { advisesEmptying, recoverValueIn } from '../advice.js';

/** Waits until one of the members prints a value for `recover`. */
async function printedAdvice(operator, names) {
  const printedBy = (name) => recoverValueIn(operator.problemOf(name));
  await operator.until('a survivor advises recover', () => names.some(printedBy), 90_000);
  const name = operator.pick(names.filter(printedBy));
  return { name, value: printedBy(name) };
}

async function restart(operator, name) {
  await operator.stop([name]);
  operator.start([name]);
  await operator.until(`${name} starts`, () => operator.sim.at(name).group !== undefined);
}

/** One member misses some commands, all stop, and it starts first. */
async function restartAllBehind(operator, name) {
  operator.kill([name]);
  await operator.untilCommandsRun(`without ${name}`);
  const others = operator.running();
  await operator.stop(others);
  operator.start([name]);
  await operator.sleep(2_000, 20_000);
  operator.start(others);
  await operator.untilCommandsRun('after a restart of all with recover in the settings');
}

/** A majority is lost. The leader has every command, another survivor lags, and a person does as told. */
export async function followAdvice(operator) {
  const { leader, followers, spares } = await operator.roles();
  const lost = followers.splice(0, (operator.expect + 1) / 2);
  const lagging = [...followers, ...spares];
  operator.kill(lagging);
  await operator.sleep(1_000, 1_500);
  operator.emptyDisks(lost);
  await operator.sleep(3_000);
  operator.start(lagging);
  const isReplacedEarly = operator.toss();
  if (isReplacedEarly) operator.start(lost);
  const { name, value } = await printedAdvice(operator, [leader, ...lagging]);
  operator.setRecover(operator.pick([[name], operator.sim.names]), value);
  for (const process of operator.sim.running()) process.isLeftByRecovery = true;
  await restart(operator, name);
  if (!isReplacedEarly) operator.start(lost);
  await operator.untilCommandsRun('after the advised recovery');
  await operator.untilReady();
  if (operator.toss()) await restartAllBehind(operator, name);
}

/** The majority returns before a person applies `recover`, which then stays in the settings. */
export async function leaveRecover(operator) {
  const [name, ...others] = (await operator.roles()).voters;
  // A person may give the bare id.
  let value = operator.sim.at(name).id;
  if (operator.toss()) {
    operator.kill(others);
    ({ value } = await printedAdvice(operator, [name]));
    operator.start(others);
    await operator.untilCommandsRun('after the majority has returned');
  }
  operator.setRecover(operator.pick([[name], operator.sim.names]), value);
  await restart(operator, name);
  await operator.untilReady();
  await operator.sleep(500, 2_000);
  await restartAllBehind(operator, name);
}

/** Two survivors with equal logs cannot reach each other, and each is recovered. Then they meet. */
export async function recoverTwice(operator) {
  const { sim, workload } = operator;
  const [one, other, ...lost] = (await operator.roles()).voters;
  const survivors = [one, other];
  workload.isIdle = true;
  await operator.sleep(1_000);
  operator.emptyDisks(lost);
  const connect = operator.isolate([one]);
  for (const name of survivors) {
    operator.setRecover([name], (await printedAdvice(operator, [name])).value);
    await restart(operator, name);
    operator.markOutsider(name);
  }
  await operator.sleep(2_000);
  connect();
  await operator.until('the survivors meet', sim.isAgreed);
  operator.start(lost);
  for (const name of lost) operator.markOutsider(name);
  const isTold = (name) => advisesEmptying(operator.problemOf(name));
  const isDecided = () => survivors.some(isTold) || sim.isWorking();
  await operator.until('a survivor says what to do', isDecided);
  await operator.sleep(5_000);
  const told = operator.running().filter(isTold);
  operator.emptyDisks(told);
  operator.start(told);
  operator.truth.forgetVoters();
  workload.isIdle = false;
  await operator.untilCommandsRun('after the advice was followed');
}
