// Runs a workload with KafkaJS: main.js WORKLOAD SETTINGS, both JSON. lab/incident.py describes the workload.
// SPDX-License-Identifier: GPL-2.0-or-later
const { setTimeout: sleep } = require('timers/promises');
const { Kafka, Partitioners } = require('kafkajs');
const Cluster = require('kafkajs/src/cluster');

const [work, settings] = process.argv.slice(2).map(text => JSON.parse(text));
const { topic } = work;
const kafka = new Kafka({ brokers: [work.bootstrap], clientId: work.client, connectionTimeout: 10000, ...settings });

function record(number) {
  return { key: number % 100 < work.hot_percent ? 'hot' : `key-${number}`, value: 'x'.repeat(work.size) };
}

async function produce() {
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  for (let round = 0; round < work.rounds; round++) {
    const messages = Array.from({ length: work.records }, (_, i) => record(round * work.records + i));
    await producer.send({ topic, messages }).then(() => console.log(`sent round ${round}`), e => console.log(`${e}`));
    if (work.fault === 'freeze_metadata') {
      Cluster.prototype.refreshMetadata = Cluster.prototype.refreshMetadataIfNecessary = async () => {};
    }
    await sleep(work.pause_ms);
  }
  await producer.disconnect();
}

async function consume() {
  const consumer = kafka.consumer({ groupId: work.group, ...settings });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({
    autoCommitThreshold: work.fault === 'commit_each' ? 1 : null,
    eachMessage: async ({ message }) => {
      if (Number(message.offset) === work.poison) {
        throw new Error(`cannot parse offset ${message.offset}`);
      }
      console.log(`read offset ${message.offset}`);
      await sleep(work.pause_ms);
    },
  });
  await sleep(work.seconds * 1000);
  await consumer.disconnect();
}

/** Any other action is a method of the admin client, and the settings are its argument. */
async function administer() {
  const admin = kafka.admin();
  await admin.connect();
  if (work.action === 'deleteTopicRecords') {
    await admin.fetchTopicOffsets(topic); // loads the metadata that the call needs
  }
  for (let round = 0; round < work.rounds; round++) {
    await admin[work.action](settings);
    console.log(`called round ${round}`);
    await sleep(work.pause_ms);
  }
  await admin.disconnect();
}

async function main() {
  for (let instance = 0; instance < work.instances; instance++) {
    await ({ produce, consume }[work.action] || administer)().catch(e => console.log(`${e}`));
  }
  process.exit(0);
}

main();
