import express from 'express';

const app = express();
app.post('/charges/:order', (request, response) => {
  console.log(`charged ${request.params.order}`);
  response.sendStatus(201);
});
app.listen(8080);
