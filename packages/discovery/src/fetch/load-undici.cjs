// Bundlers include undici by this call, but it runs only when a dispatcher is needed. A static import
// would end every bundle in ESM format at its start, since undici requires Node's modules.
exports.loadUndici = () => require('undici');
