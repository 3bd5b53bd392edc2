// The requests of real clients. Their form follows the client's source; the values are an
// application's, and most checks have a shorter interval than the default. An entry has:
//
//   language, client   its name, and its version if that is known
//   service            the body of its registration
//   register           the line of that request, if it is not the plain one of an agent
//   registration       its body, if that is not `service`
//   heartbeat          a request, if the client sends heartbeats
//   lookup, watch      the paths of its lookup and of its blocking query, which holds `<index>`
//   deregister         the line of its deregistration, or the request
//   rules              further rules for its token
//   before, starting, running
//                      further requests: before the registration, after it, and after the lookup
//   headers, bodyType  the headers of every request, and the content type of a body
//   encode             its way to write JSON
//   tokenIn            `query` or `none`, if it does not send `X-Consul-Token`
//
// A request is `[line, body, status]`, and expects 200 by default. A string is sent as it is, and
// `<session>` in a line stands for the last session that was created. Each entry has a service name and
// an address of its own. If that is in `SERVICE_NETWORK`, its checks may probe `PROBED_PORTS` there.
import { dotnetClients } from './dotnet.mjs';
import { goClients } from './go.mjs';
import { javaClients } from './java.mjs';
import { nodeClients } from './node.mjs';
import { otherClients } from './others.mjs';
import { phpClients } from './php.mjs';
import { pythonClients } from './python.mjs';

export const SERVICE_NETWORK = '10.7.0.0/24';
export const PROBED_PORTS = [8080, 9000];

export const clients = [
  ...goClients,
  ...javaClients,
  ...dotnetClients,
  ...pythonClients,
  ...phpClients,
  ...nodeClients,
  ...otherClients,
];
