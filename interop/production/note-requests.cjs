// Loaded into each command of the test: appends the requests that succeed to a file.
const { subscribe } = require('node:diagnostics_channel');
const { appendFileSync } = require('node:fs');

subscribe('http.client.response.finish', ({ request, response }) => {
  if (response.statusCode !== 200) return;
  appendFileSync(process.env.REQUESTS_FILE, `${request.method} ${request.path}\n`);
});
