import { defineFeature, type Feature } from '../feature.js';
import { gatewayServer } from './server/gateway-server.js';

/** The part of servers in the work of their datacenter's gateways. */
export const gateways: Feature = defineFeature({ server: gatewayServer });
