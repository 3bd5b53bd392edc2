// Builds and runs the Spring Cloud Consul application of the folder `spring`.
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { ownCheckout } from '../../support/processes/agent-process.mjs';
import { BALANCER, SERVICE } from './balanced-servers.mjs';

const BUILD = join(ownCheckout, 'node_modules/.cache/spring-orders');
const STORE_PASSWORD = 'changeit';

/**
 * Builds the application the first time. Call it before entering a network namespace.
 *
 * @returns the path of its jar, or undefined after a line that begins with SKIPPED.
 */
export function builtSpring() {
  const jar = join(BUILD, 'target/orders-2.jar');
  if (existsSync(jar)) return jar;
  cpSync(new URL('spring', import.meta.url), BUILD, { recursive: true });
  const options = { cwd: BUILD, encoding: 'utf8' };
  const { status, error, stdout } = spawnSync('mvn', ['-q', '-B', 'package'], options);
  if (status === 0) return jar;
  console.log(`SKIPPED: Maven cannot build the Spring application: ${error?.message ?? stdout}`);
  return undefined;
}

/** The command for one instance. It has Spring's default intervals. */
export function springCommand(jar, { id, address, balancerPort, isProbed }, { caFile, token }) {
  const store = `${caFile}.p12`;
  if (!existsSync(store)) {
    const words = ['-file', caFile, '-keystore', store, '-storepass', STORE_PASSWORD];
    execFileSync('keytool', ['-importcert', '-noprompt', ...words], { stdio: 'ignore' });
  }
  const consul = {
    scheme: 'https',
    host: BALANCER,
    port: balancerPort,
    'discovery.acl-token': token,
    'discovery.instance-id': id,
    'discovery.heartbeat.enabled': !isProbed,
    'discovery.prefer-ip-address': true,
    'discovery.ip-address': address,
  };
  return [
    ...['java', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-Xmx128m'],
    `-Djavax.net.ssl.trustStore=${store}`,
    `-Djavax.net.ssl.trustStorePassword=${STORE_PASSWORD}`,
    ...['-jar', jar, `--spring.application.name=${SERVICE}`, `--server.address=${address}`],
    ...Object.entries(consul).map(([key, value]) => `--spring.cloud.consul.${key}=${value}`),
  ];
}
