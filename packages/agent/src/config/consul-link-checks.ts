import { linkedDatacenters, linkUrlOf } from './consul-link-settings.js';
import type { Findings } from './findings.js';
import type { AgentSettings } from './settings.js';

export function checkConsulLinks(settings: AgentSettings, findings: Findings): void {
  const names = linkedDatacenters(settings);
  if (names.length > 0 && !settings.isServer) {
    findings.warning(
      'consulLinks',
      'consul_link',
      'has no effect here, because servers call Consul',
    );
  }
  for (const [at, link] of settings.consulLinks.entries()) {
    const problem = (key: string, text: string): void =>
      findings.problem('consulLinks', `consul_link[${at}].${key}`, text);
    const name = names[at] ?? '';
    if (name === '') problem('datacenter', 'must be given');
    else if (name === settings.datacenter.toLowerCase())
      problem('datacenter', "must differ from this agent's datacenter");
    else if (names.indexOf(name) < at)
      problem('datacenter', `must be given once, "${name}" is repeated`);
    if (link.addresses.length === 0) problem('addresses', 'must be given');
    for (const url of link.addresses.map(linkUrlOf)) {
      const protocol = URL.canParse(url) ? new URL(url).protocol : '';
      if (!/^https?:$/.test(protocol))
        problem('addresses', 'must be such as "https://10.2.0.1:8501"');
      else if (protocol === 'http:' && !link.isInsecure) {
        problem(
          'addresses',
          "must be HTTPS, since callers' tokens go there; insecure = true allows HTTP",
        );
      }
    }
    if (link.token && link.tokenFile) problem('token', 'cannot be used with token_file');
    if (Boolean(link.certFile) !== Boolean(link.keyFile))
      problem('cert_file', 'and key_file must be given together');
  }
}
