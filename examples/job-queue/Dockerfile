# Build it in a project of its own, as README.md shows.
FROM node:26-slim
WORKDIR /app
COPY package.json package-lock.json ./
COPY konsul-packages konsul-packages
RUN npm ci --omit=dev --ignore-scripts && install -d -o node -g node /data
COPY queue.js can-stop.js ./
USER 1000
ENV DATA=/data HOST=0.0.0.0 PORT=8080
EXPOSE 7950 8080
# Without a shell or npm in between, the program itself gets SIGTERM.
CMD ["node", "queue.js"]
