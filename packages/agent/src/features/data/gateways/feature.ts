import { defineFeature, type Feature } from '../../feature.js';
import { gatewayServer } from './server/gateway-server.js';

/** The server-side support for a datacenter's gateways. */
export const gateways: Feature = defineFeature({ server: gatewayServer });
