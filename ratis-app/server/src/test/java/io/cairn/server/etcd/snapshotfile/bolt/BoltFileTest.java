package io.cairn.server.etcd.snapshotfile.bolt;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Written files can be read back; the conformance tests check that etcd can read them too. */
class BoltFileTest {
    private static final int RUNS = 60;

    @TempDir
    Path directory;

    record Sample(String name, TreeMap<Bytes, byte[]> content) implements BoltStream.Bucket {
        @Override
        public BoltStream.Rows rows() {
            Iterator<Map.Entry<Bytes, byte[]>> left = content.entrySet().iterator();
            return new BoltStream.Rows() {
                private Map.Entry<Bytes, byte[]> row = Map.entry(Bytes.EMPTY, new byte[0]);

                @Override
                public boolean next() {
                    boolean more = left.hasNext();
                    row = more ? left.next() : row;
                    return more;
                }

                @Override
                public byte[] key() {
                    return row.getKey().unsafeArray();
                }

                @Override
                public byte[] value() {
                    return row.getValue();
                }

                @Override
                public void close() {}
            };
        }

        static Sample of(String name, int rows, int keyBytes, int valueBytes, Random random) {
            TreeMap<Bytes, byte[]> content = new TreeMap<>();
            for (int i = 0; i < rows; i++) {
                content.put(
                        bytes(1 + random.nextInt(keyBytes), random),
                        bytes(random.nextInt(valueBytes), random).unsafeArray());
            }
            return new Sample(name, content);
        }

        private static Bytes bytes(int length, Random random) {
            byte[] bytes = new byte[length];
            random.nextBytes(bytes);
            return Bytes.unsafeWrap(bytes);
        }
    }

    private Path write(List<BoltStream.Bucket> buckets) throws IOException {
        Path file = directory.resolve("db");
        try (BoltStream stream = BoltStream.of(buckets, () -> true)) {
            byte[] all = stream.readAllBytes();
            assertEquals(all.length, stream.bytes());
            Files.write(file, all);
        }
        return file;
    }

    private static TreeMap<Bytes, byte[]> read(Path file, String bucket) throws IOException {
        TreeMap<Bytes, byte[]> rows = new TreeMap<>();
        try (BoltFile opened = BoltFile.open(file)) {
            opened.forEach(bucket, (key, value) -> rows.put(Bytes.unsafeWrap(key), value));
        }
        return rows;
    }

    @Test
    void shouldReadWhatWasWritten() throws IOException {
        long seed = Long.getLong("cairn.seed", System.nanoTime());
        System.out.println("BoltFileTest: -Dcairn.seed=" + seed);
        Random random = new Random(seed);
        for (int run = 0; run < RUNS; run++) {
            Sample none = new Sample("a", new TreeMap<>());
            Sample few = Sample.of("b", 1 + random.nextInt(5), 3000, 20_000, random);
            Sample many = Sample.of("c", random.nextInt(5000), 40, 1 + random.nextInt(300), random);
            Path file = write(List.of(none, few, many));
            for (Sample expected : List.of(none, few, many)) {
                TreeMap<Bytes, byte[]> found = read(file, expected.name());
                assertEquals(expected.content().keySet(), found.keySet());
                expected.content().forEach((key, value) -> assertArrayEquals(value, found.get(key)));
            }
            assertTrue(read(file, "d").isEmpty());
        }
    }

    /** Two keys that each fill a page could produce an endless chain of single-child parents. */
    @Test
    void shouldTerminateWithKeysAsLongAsPages() throws IOException {
        Sample long1 = Sample.of("a", 50, 9000, 10, new Random(3));
        assertEquals(long1.content().keySet(), read(write(List.of(long1)), "a").keySet());
    }

    /** Reading always terminates and reports the corruption, unless the corrupted byte did not matter. */
    @Test
    @Tag("slow")
    void shouldNeitherHangNorCrashOnCorruption() throws IOException {
        Sample sample = Sample.of("a", 2000, 30, 60, new Random(4));
        byte[] good = Files.readAllBytes(write(List.of(sample)));
        Path file = directory.resolve("bad");
        Random random = new Random(5);
        List<String> rejections = new ArrayList<>();
        for (int i = 0; i < 3000; i++) {
            byte[] bad = good.clone();
            int page = random.nextInt(good.length / PageFormat.PAGE_BYTES);
            bad[page * PageFormat.PAGE_BYTES + random.nextInt(200)] = (byte) random.nextInt();
            Files.write(file, bad);
            try {
                read(file, "a");
            } catch (IOException e) {
                rejections.add(String.valueOf(e.getMessage()));
            }
        }
        assertTrue(rejections.size() > 300, "refused: " + rejections.size());
        assertTrue(rejections.stream().allMatch(r -> r.startsWith(file.toString())), rejections::toString);
    }

    /** Pages that repeatedly point to the same pages could keep a reader busy forever. */
    @Test
    void shouldVisitNoPageTwice() throws IOException {
        byte[] file = Files.readAllBytes(write(List.of(Sample.of("a", 100, 30, 200, new Random(4)))));
        int root = file.length / PageFormat.PAGE_BYTES - 1;
        int child = root - 1;
        Node branch = new Node(false);
        for (int i = 0; i < 2 * root; i++) {
            branch.add(Node.Element.child(new byte[] {(byte) i}, child));
        }
        System.arraycopy(branch.encode(root), 0, file, root * PageFormat.PAGE_BYTES, PageFormat.PAGE_BYTES);
        byte[] empty = new Node(true).encode(child);
        System.arraycopy(empty, 0, file, child * PageFormat.PAGE_BYTES, PageFormat.PAGE_BYTES);
        Path bad = Files.write(directory.resolve("bad"), file);
        IOException rejection = assertThrows(IOException.class, () -> read(bad, "a"));
        assertTrue(String.valueOf(rejection.getMessage()).contains("more than once"), rejection.getMessage());
    }

    @Test
    void shouldReportTruncation() throws IOException {
        byte[] good = Files.readAllBytes(write(List.of(Sample.of("a", 2000, 30, 60, new Random(4)))));
        Path file = directory.resolve("bad");
        for (int length = 0; length < good.length; length += 512) {
            Files.write(file, Arrays.copyOf(good, length));
            assertThrows(IOException.class, () -> read(file, "a"), "cut to " + length);
        }
    }
}
