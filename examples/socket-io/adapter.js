import { decode, encode } from 'notepack.io';
import { ClusterAdapterWithHeartbeat } from 'socket.io-adapter';

const messageOf = (text) => decode(Buffer.from(text, 'base64'));
const onGap = ({ sender }) => console.error(`broadcasts of ${sender} may have been lost`);

/** Sends the messages of each namespace through a topic. MessagePack keeps binary data whole. */
export function clusterAdapter(cluster) {
  return class extends ClusterAdapterWithHeartbeat {
    #topic = cluster.topic(`socket.io ${this.nsp.name}`); // cluster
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
