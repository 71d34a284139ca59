// SPDX-License-Identifier: GPL-2.0-or-later
import java.time.Duration;
import java.util.List;
import java.util.Properties;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Runs a workload: WORKLOAD SETTINGS, both JSON. lab/incident.py describes the workload. */
public final class Workload {
    private final JsonNode work;
    private final Properties settings = new Properties();

    private Workload(JsonNode work, JsonNode given) {
        this.work = work;
        settings.put("bootstrap.servers", text("bootstrap"));
        settings.put("client.id", text("client"));
        given.properties().forEach(entry -> settings.put(entry.getKey(), entry.getValue().asText()));
    }

    public static void main(String[] arguments) throws Exception {
        ObjectMapper json = new ObjectMapper();
        Workload workload = new Workload(json.readTree(arguments[0]), json.readTree(arguments[1]));
        for (int i = 0; i < workload.number("instances"); i++) {
            if (workload.text("action").equals("produce")) {
                workload.produce();
            } else {
                for (int member = 0; member < workload.number("members"); member++) {
                    new Thread(workload::consume).start();
                }
            }
        }
    }

    private String text(String name) {
        return work.get(name).asText();
    }

    private int number(String name) {
        return work.get(name).asInt();
    }

    private void pause() {
        try {
            Thread.sleep(number("pause_ms"));
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private void produce() {
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int round = 0; round < number("rounds"); round++) {
                for (int i = 0; i < number("records"); i++) {
                    producer.send(new ProducerRecord<>(text("topic"), "x".repeat(number("size"))),
                            (written, error) -> System.out.println(
                                    error == null ? "wrote " + written : error + ", cause: " + error.getCause()));
                }
                producer.flush();
                pause();
            }
        }
    }

    private void consume() {
        settings.put("group.id", text("group"));
        settings.putIfAbsent("auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(text("topic")));
            long end = System.nanoTime() + Duration.ofSeconds(number("seconds")).toNanos();
            while (System.nanoTime() < end) {
                for (var record : consumer.poll(Duration.ofMillis(300))) {
                    pause();
                    if (record.offset() == number("poison")) {
                        System.out.println("cannot parse offset " + record.offset());
                        consumer.seek(new TopicPartition(record.topic(), record.partition()), record.offset());
                        break;
                    }
                    System.out.println("read offset " + record.offset());
                }
                if (text("fault").equals("end_offsets")) {
                    long start = System.nanoTime();
                    consumer.endOffsets(consumer.assignment());
                    System.out.println("endOffsets took " + (System.nanoTime() - start) / 1_000_000 + " ms");
                }
            }
            System.out.println("ended with " + consumer.assignment().size() + " partitions");
        }
    }
}
