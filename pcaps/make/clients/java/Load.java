// SPDX-License-Identifier: GPL-2.0-or-later
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Produces records of about 1 kB as fast as possible while a consumer reads them: TOPIC PARTITIONS RECORDS BATCH_SIZE.
 * Prints how many were acknowledged and how many were consumed.
 */
public final class Load {
    private Load() {
    }

    public static void main(String[] arguments) throws Exception {
        String topic = arguments[0];
        int partitions = Integer.parseInt(arguments[1]);
        int records = Integer.parseInt(arguments[2]);
        CompletableFuture<Long> consumed = CompletableFuture.supplyAsync(() -> consume(topic, partitions, records));
        long produced = produce(topic, partitions, records, arguments[3]);
        System.out.println("produced " + produced + " consumed " + consumed.get());
    }

    private static long produce(String topic, int partitions, int records, String batchSize) {
        var settings = Client.settings("client.id", "load-producer", "batch.size", batchSize, "linger.ms", "200",
                "request.timeout.ms", "100000");
        var acknowledged = new AtomicLong();
        var random = new Random(1);
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < records; i++) {
                byte[] value = new byte[800 + random.nextInt(400)];
                random.nextBytes(value);
                producer.send(new ProducerRecord<>(topic, i % partitions, null, value),
                        (metadata, error) -> acknowledged.addAndGet(error == null ? 1 : 0));
            }
        }
        return acknowledged.get();
    }

    private static long consume(String topic, int partitions, int records) {
        var settings = Client.settings("client.id", "load-consumer", "auto.offset.reset", "earliest",
                "max.poll.records", "10000");
        List<TopicPartition> all = IntStream.range(0, partitions).mapToObj(i -> new TopicPartition(topic, i)).toList();
        long count = 0;
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(all);
            while (count < records) {
                count += consumer.poll(Duration.ofMillis(100)).count();
            }
        }
        return count;
    }
}
