import express from 'express';

const charged = new Set();
const app = express();
app.post('/charges/:order', (request, response) => {
  const { order } = request.params;
  if (!charged.has(order)) console.log(`charged ${order}`);
  charged.add(order);
  response.sendStatus(201);
});
app.listen(8080);
