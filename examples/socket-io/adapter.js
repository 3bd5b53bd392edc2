import { createHash } from 'node:crypto';
import { decode, encode } from 'notepack.io';
import { ClusterAdapterWithHeartbeat } from 'socket.io-adapter';

const messageOf = (text) => decode(Buffer.from(text, 'base64'));
const onGap = ({ sender }) => console.error(`broadcasts of ${sender} may have been lost`);

/** The name of a topic has at most 256 characters. */
function topicOf(namespace) {
  const name = `socket.io ${namespace}`;
  return name.length <= 256
    ? name
    : `socket.io #${createHash('sha256').update(name).digest('hex')}`;
}

/** Sends the messages of each namespace through a topic. MessagePack keeps binary data whole. */
export function clusterAdapter(cluster) {
  return class extends ClusterAdapterWithHeartbeat {
    #topic = cluster.topic(topicOf(this.nsp.name)); // cluster
    #end = this.#topic.subscribe((text) => this.onMessage(messageOf(text)), { onGap }); // cluster

    async doPublish(message) {
      try {
        this.#topic.publish(encode(message).toString('base64')); // cluster
      } catch (error) {
        // socket.io would hide the error, as that of a message that is too large.
        console.error(`a message has not reached the other servers: ${error.message}`);
      }
    }
    doPublishResponse(_requester, response) {
      return this.doPublish(response);
    }
    close() {
      super.close();
      this.#end(); // cluster
    }
  };
}
