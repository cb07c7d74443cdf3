package io.cairn.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.cairn.api.error.ApiError;
import io.cairn.api.log.AppendRequest;
import io.cairn.api.log.AppendResponse;
import io.cairn.api.log.InfoRequest;
import io.cairn.api.log.ListRequest;
import io.cairn.api.log.ListResponse;
import io.cairn.api.log.LogGrpc;
import io.cairn.api.log.LogSummary;
import io.cairn.api.log.ReadRequest;
import io.cairn.api.log.ReadResponse;
import io.cairn.api.log.RetainRequest;
import io.cairn.api.log.TrimRequest;
import io.cairn.cli.text.Console;
import io.cairn.cli.text.ExitCode;
import io.cairn.testkit.Await;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Uses one in-memory log, because this module has no server. scripts/dev/test/logs.sh uses a real cluster. */
class LogCommandIT {
    private static final int REQUEST_BYTES = 1000;

    private final List<ByteString> records = new CopyOnWriteArrayList<>();
    private volatile long first = 1;
    private Server server;

    private final class OneLog extends LogGrpc.LogImplBase {
        @Override
        public void append(AppendRequest request, StreamObserver<AppendResponse> call) {
            long next = summary().getNext();
            if (request.getSerializedSize() > REQUEST_BYTES) {
                fail(call, "etcdserver: request is too large");
            } else if (request.getExpected() != 0 && request.getExpected() != next) {
                call.onError(ApiError.WRONG_POSITION.exception("the next position of the log l is ", next));
            } else {
                records.addAll(request.getRecordsList());
                respond(call, AppendResponse.newBuilder().setPosition(next).build());
            }
        }

        @Override
        public void read(ReadRequest request, StreamObserver<ReadResponse> call) {
            long from =
                    request.hasAfter() ? request.getAfter() + 1 : request.getFrom() == 0 ? first : request.getFrom();
            if (from < first) {
                call.onError(ApiError.TRIMMED.exception("the first position of the log l is ", first));
                return;
            }
            ReadResponse.Builder page = ReadResponse.newBuilder().setLog(summary());
            LongStream.range(from, page.getLog().getNext())
                    .limit(request.getLimit())
                    .forEach(position -> page.setAfter(position)
                            .addRecordsBuilder()
                            .setPosition(position)
                            .setSequence(position)
                            .setValue(records.get((int) position - 1)));
            respond(call, page.setEnd(records.size()).build());
        }

        @Override
        public void trim(TrimRequest request, StreamObserver<LogSummary> call) {
            first = request.getBefore();
            respond(call, summary().build());
        }

        @Override
        public void retain(RetainRequest request, StreamObserver<LogSummary> call) {
            respond(call, summary().setRetention(request.getRetention()).build());
        }

        @Override
        public void info(InfoRequest request, StreamObserver<LogSummary> call) {
            respond(call, summary().build());
        }

        @Override
        public void list(ListRequest request, StreamObserver<ListResponse> call) {
            respond(call, ListResponse.newBuilder().addLogs(summary()).build());
        }

        private LogSummary.Builder summary() {
            return LogSummary.newBuilder().setName("l").setFirst(first).setNext(records.size() + 1);
        }

        private static <R> void respond(StreamObserver<R> call, R response) {
            call.onNext(response);
            call.onCompleted();
        }

        private static void fail(StreamObserver<?> call, String text) {
            call.onError(Status.INVALID_ARGUMENT.withDescription(text).asRuntimeException());
        }
    }

    @BeforeEach
    void start() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new OneLog())
                .build()
                .start();
    }

    @AfterEach
    void stop() {
        server.shutdownNow();
    }

    private String[] args(String line) {
        return ("--command-timeout=3m --dial-timeout=3m --endpoints=127.0.0.1:" + server.getPort() + " log " + line)
                .split(" ");
    }

    private CommandLineRun log(String input, String line) {
        return CommandLineRun.withInput(input, args(line));
    }

    private String out(String input, String line) {
        CommandLineRun run = log(input, line);
        assertEquals(0, run.exitCode(), run.err());
        return run.out();
    }

    @Test
    void shouldAppendAndReadLinesAndRawRecords() {
        assertEquals("1\n2\n", out("unread", "append l a b"));
        assertEquals("3\n4\n5\n", out("\uFEFFc\r\n\nd", "append l --expect=3"));
        assertEquals("{\"position\":6}\n", out("e\nf\n", "append l --raw -w json"));
        assertEquals("", out("", "append l"));

        assertEquals("a\nb\nc\n\nd\n", out("", "read l --limit=5"));
        assertEquals("2\tb\n", out("", "read l --from=2 --limit=1 --positions"));
        assertEquals("e\nf\n", out("", "read l --from=6 --raw"));
        assertEquals("\\x61\n", out("", "read l --limit=1 --hex"));
        assertEquals(
                "{\"log\":\"l\",\"position\":6,\"sequence\":6,\"time\":\"1970-01-01T00:00:00Z\",\"value\":\"ZQpmCg==\"}\n",
                out("", "read l --from=6 -w json"));
    }

    @Test
    void shouldAppendAPrefixOfTheInputUpToALineThatIsTooLarge() {
        String fits = "0123456789\n".repeat(4000);

        CommandLineRun run = log(fits + "x".repeat(REQUEST_BYTES) + "\nafter\n", "append l --expect=1");

        assertEquals(1, run.exitCode());
        assertEquals("Error: etcdserver: request is too large\n", run.err());
        assertEquals(4000, run.out().lines().count());
        assertEquals(Collections.nCopies(4000, ByteString.copyFromUtf8("0123456789")), records);
        assertEquals(3, log("x".repeat(11 << 20), "append l").exitCode());
    }

    @Test
    void shouldAppendALineBeforeTheInputEnds() throws Exception {
        PipedOutputStream input = new PipedOutputStream();
        PrintStream ignored = new PrintStream(OutputStream.nullOutputStream());
        Console console = new Console(new PipedInputStream(input), ignored, ignored);
        CompletableFuture<Integer> exitCode = CompletableFuture.supplyAsync(
                () -> Cairn.run(console, args("append l")), task -> new Thread(task).start());

        input.write(new byte[] {(byte) 0xff, '\n'});
        input.flush();
        Await.until("the record", () -> records.equals(List.of(ByteString.fromHex("ff"))));
        input.close();

        assertEquals(0, Await.result(exitCode));
    }

    @Test
    void shouldDistinguishFailuresByExitCode() {
        out("", "append l a b");
        out("", "trim l --before=2");

        assertEquals(10, log("", "append l --expect=2 c").exitCode());
        assertEquals(11, log("", "read l --from=1").exitCode());

        for (String line : List.of(
                "append l --expect=0 c",
                "append l --raw c",
                "retain l* --age=7d",
                "info l*",
                "read l*",
                "read l --from=-1",
                "read l --from=1 --last=1",
                "read l --skip-removed",
                "read l --since=7",
                "read l --cursor=c --last=1",
                "append l --idempotency-key=k",
                "cursor reset l c",
                "list --limit=0",
                "retain l",
                "retain l --records=-1",
                "retain l --bytes=1G",
                "retain l --bytes=9999999TiB")) {
            assertEquals(128, log("", line).exitCode(), line);
        }
    }

    @Test
    void shouldNotTakeARecordForTheNameOfAFile() {
        out("", "append l @pom.xml @@ana");

        assertEquals("@pom.xml\n@@ana\n", out("", "read l"));
    }

    @Test
    void shouldNotStoreAnArgumentThatTheJvmCouldNotDecode() {
        assertEquals(ExitCode.BAD_ARGS, log("", "append l caf\uFFFD").exitCode());

        assertEquals(List.of(), records);
    }

    @Test
    void shouldShowTheRetention() {
        assertEquals(
                "{\"name\":\"l\",\"first\":1,\"next\":1,\"bytes\":0,\"retention\":{\"records\":0,\"bytes\":2097152,\"age_ms\":60000,\"waits_for_cursors\":false}}\n",
                out("", "retain l --bytes=2MiB --age=1m -w json"));
        assertEquals("[" + out("", "trim l --before=1 -w json").strip() + "]\n", out("", "list -w json"));
    }
}
