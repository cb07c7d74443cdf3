package io.cairn.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.api.error.ApiError;
import io.cairn.api.machine.MachineGrpc;
import io.cairn.api.machine.SubmitRequest;
import io.cairn.api.machine.SubmitResponse;
import io.cairn.api.session.OpenSessionRequest;
import io.cairn.api.session.OpenSessionResponse;
import io.cairn.api.session.SessionGrpc;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Uses a fake state machine that echoes its input. JobQueueIT uses a real cluster. */
class MachineCommandsIT {
    private final Queue<StatusRuntimeException> failures = new ConcurrentLinkedQueue<>();
    private Server server;

    private final class Echo implements SessionGrpc.AsyncService, MachineGrpc.AsyncService {
        @Override
        public void open(OpenSessionRequest request, StreamObserver<OpenSessionResponse> call) {
            call.onNext(OpenSessionResponse.newBuilder().setSession("s").build());
            call.onCompleted();
        }

        @Override
        public StreamObserver<SubmitRequest> submitStream(StreamObserver<SubmitResponse> call) {
            return new StreamObserver<>() {
                @Override
                public void onNext(SubmitRequest request) {
                    StatusRuntimeException failure = failures.poll();
                    if (failure == null) {
                        call.onNext(SubmitResponse.newBuilder()
                                .setResult(request.getCommand())
                                .build());
                    } else {
                        call.onError(failure);
                    }
                }

                @Override
                public void onError(Throwable cancelled) {}

                @Override
                public void onCompleted() {
                    call.onCompleted();
                }
            };
        }
    }

    @BeforeEach
    void start() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(SessionGrpc.bindService(new Echo()))
                .addService(MachineGrpc.bindService(new Echo()))
                .build()
                .start();
    }

    @AfterEach
    void stop() {
        server.shutdownNow();
    }

    private CommandLineRun run(String line) {
        String globals = "--command-timeout=3m --dial-timeout=3m --endpoints=127.0.0.1:" + server.getPort();
        return CommandLineRun.withInput("", (globals + " " + line).split(" "));
    }

    @Test
    void shouldSendACommandAgainIfItsResponseIsLost() {
        failures.add(Status.UNAVAILABLE.withDescription("gone").asRuntimeException());

        CommandLineRun run = run("submit add ana -5");

        assertEquals(List.of(0, "add ana -5\n", ""), List.of(run.exitCode(), run.out(), run.err()));
    }

    @Test
    void shouldPrintTheResultAsAJsonObject() {
        assertEquals("{\"result\":\"YWRk\"}\n", run("-w json submit add").out());
    }

    @Test
    void shouldDistinguishARejectionFromOtherFailures() {
        failures.add(ApiError.REJECTED.exception("ana has only 6"));
        failures.add(Status.INTERNAL.withDescription("who knows").asRuntimeException());

        CommandLineRun rejected = run("submit take 7");

        assertEquals(List.of(12, "Error: ana has only 6\n"), List.of(rejected.exitCode(), rejected.err()));
        assertEquals(1, run("submit take 7").exitCode());
    }

    @Test
    void shouldRejectAConsistencyAsGetDoes() {
        for (String flag : List.of("--consistency=x", "--max-staleness=1s")) {
            CommandLineRun get = run("get a " + flag);
            CommandLineRun query = run("query a " + flag);

            assertEquals(List.of(get.exitCode(), get.err()), List.of(query.exitCode(), query.err()));
        }
    }
}
