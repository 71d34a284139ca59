import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.PrimitiveRef;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.LogValidator;

/**
 * Reads lines of "KIND HEX [ARGUMENT]", and prints for each "ok", or the exception with which Kafka's classes refuse the
 * bytes. See README.md.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */
public class Verdicts {
    static final Map<String, ClassLoader> OLD_CLIENTS = new HashMap<>();

    static ByteBuffer bytes(String hex) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
    }

    /** The checks of a broker that need no log. Kafka 4 refuses Produce before v3, but its validator reads such messages. */
    static void produce(MemoryRecords records, short version) {
        if (version >= 3)
            ProduceRequest.validateRecords(version, records);
        for (RecordBatch batch : records.batches()) {
            if (batch.magic() >= 2 && batch.baseOffset() != 0)
                throw new IllegalArgumentException("the log refuses a base offset other than 0");
            batch.ensureValid();
        }
        RecordBatch first = records.firstBatch();
        if (first == null)
            return;
        var type = LogValidator.MetricsRecorder.class;
        var metrics = type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (p, m, a) -> null));
        new LogValidator(records, new TopicPartition("t", 0), Time.SYSTEM, first.compressionType(),
                Compression.of(first.compressionType()).build(), false, (byte) 2, TimestampType.CREATE_TIME, Long.MAX_VALUE,
                Long.MAX_VALUE, 0, AppendOrigin.CLIENT)
            .validateMessagesAndAssignOffsets(PrimitiveRef.ofLong(0), metrics, BufferSupplier.NO_CACHING);
    }

    static void consume(MemoryRecords records) {
        for (RecordBatch batch : records.batches()) {
            batch.ensureValid();
            try (var iterator = batch.streamingIterator(BufferSupplier.NO_CACHING)) {
                iterator.forEachRemaining(record -> {
                    record.ensureValid();
                    record.key();
                    record.value();
                });
            }
        }
    }

    static Object call(Object target, String name) throws ReflectiveOperationException {
        Method method = target.getClass().getMethod(name);
        method.setAccessible(true);
        return method.invoke(target);
    }

    /** Reads records as the consumer of an old release does. Its classes have the names of the current ones. */
    static void consumeWith(String release, ByteBuffer input) throws Exception {
        if (!OLD_CLIENTS.containsKey(release)) {
            Path lib = Path.of(System.getProperty("oracle.lib"));
            URL[] jars = {lib.resolve(release + "/kafka-clients-" + release + ".jar").toUri().toURL()};
            OLD_CLIENTS.put(release, new URLClassLoader(jars, Verdicts.class.getClassLoader()) {
                @Override
                protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                    Class<?> loaded = findLoadedClass(name);
                    if (loaded != null)
                        return loaded;
                    return name.startsWith("org.apache.kafka.") ? findClass(name) : super.loadClass(name, resolve);
                }
            });
        }
        Object records = OLD_CLIENTS.get(release).loadClass("org.apache.kafka.common.record.MemoryRecords")
            .getMethod("readableRecords", ByteBuffer.class).invoke(null, input);
        boolean hasEntries = release.startsWith("0.");
        Object all = records instanceof Iterable ? records : call(records, hasEntries ? "deepEntries" : "records");
        for (Object entry : (Iterable<?>) all) {
            Object record = hasEntries ? call(entry, "record") : entry;
            for (String method : new String[] {"ensureValid", "key", "value"})
                call(record, method);
        }
    }

    static void read(String[] words) throws Exception {
        ByteBuffer input = bytes(words[1]);
        switch (words[0]) {
            case "request" -> {
                RequestHeader header = RequestHeader.parse(input);
                AbstractRequest.parseRequest(header.apiKey(), header.apiVersion(), new ByteBufferAccessor(input));
            }
            case "response" -> AbstractResponse.parseResponse(input, RequestHeader.parse(bytes(words[2])));
            case "produced" -> produce(MemoryRecords.readableRecords(input), Short.parseShort(words[2]));
            case "fetched" -> consume(MemoryRecords.readableRecords(input));
            case "fetched-by" -> consumeWith(words[2], input);
            case "subscription" -> ConsumerProtocol.deserializeSubscription(input);
            case "assignment" -> ConsumerProtocol.deserializeAssignment(input);
            default -> throw new AssertionError(words[0]);
        }
    }

    public static void main(String[] arguments) {
        new BufferedReader(new InputStreamReader(System.in)).lines().forEach(line -> {
            try {
                read(line.split(" ", -1));
                System.out.println("ok");
            } catch (Exception | OutOfMemoryError | org.xerial.snappy.SnappyError error) {
                Throwable cause = error;
                while (cause.getCause() != null)
                    cause = cause.getCause();
                System.out.println((cause.getClass().getSimpleName() + ": " + cause.getMessage()).replaceAll("[^ -~]", "?"));
            }
        });
    }
}
