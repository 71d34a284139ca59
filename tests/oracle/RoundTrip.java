// Reads samples with Kafka's own classes, and writes them again: run.sh roundtrip < SAMPLES
//
// Each line of the input has the name of a schema, a version, and the fields in hex. The answer is a line with the
// bytes that Kafka writes, or "-" if no release has that version.
//
// SPDX-License-Identifier: GPL-2.0-or-later

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

public class RoundTrip {
    static String answer(List<Oracle.Kafka> releases, String name, short version, byte[] bytes) {
        for (Oracle.Kafka kafka : releases) {
            if (!kafka.classOf.containsKey(name) || !Oracle.in(kafka.schema(name).get("validVersions"), version))
                continue;
            Object message = kafka.newInstance(name);
            Oracle.call(message, "read", Oracle.make(kafka.accessor, ByteBuffer.wrap(bytes)), version);
            // The JSON has only the fields that Kafka knows, so an unknown tag does not survive it. Records do not either.
            Class<?> converter = kafka.cls(message.getClass().getName() + "JsonConverter");
            boolean hasRecords = kafka.schema(name).toString().contains("\"type\":\"records\"");
            Object known = hasRecords ? message : Oracle.callStatic(converter, "read", kafka.toJson(message, version), version);
            return Oracle.hex(kafka.serialize(known, version, null, 0));
        }
        return "-";
    }

    public static void main(String[] arguments) throws Exception {
        List<Oracle.Kafka> releases = new ArrayList<>();
        for (String release : Oracle.RELEASES) releases.add(new Oracle.Kafka(release));
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; ) {
            String[] words = line.split(" ", -1);
            try {
                System.out.println(answer(releases, words[0], Short.parseShort(words[1]), HexFormat.of().parseHex(words[2])));
            } catch (RuntimeException error) {
                System.out.println(error.toString().replace('\n', ' '));
            }
        }
    }
}
