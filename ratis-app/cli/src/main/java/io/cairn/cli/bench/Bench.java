package io.cairn.cli.bench;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.api.channel.Endpoint;
import io.cairn.api.channel.TransportSecurity;
import io.cairn.api.etcd.AuthGrpc;
import io.cairn.cli.text.CliException;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One run of the benchmark. It uses plain gRPC instead of cairn-client, because it must also drive etcd and because
 * retries would hide what it measures.
 */
final class Bench {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    private final BenchPlan plan;
    private final BenchRequests requests;

    Bench(BenchPlan plan) {
        this.plan = plan;
        this.requests = new BenchRequests(plan);
    }

    /** Runs the workload for the planned duration and returns the measurements. */
    BenchRecorder.Result run() {
        return connected(channels -> {
            BenchWorkload workload = new BenchWorkload(plan, requests, channels);
            workload.prepare();
            var operations = IntStream.range(0, plan.clients())
                    .mapToObj(workload::operation)
                    .toList();
            BenchRecorder recorder = new BenchRecorder(plan);
            List<CompletableFuture<Void>> clients = new ArrayList<>();
            for (int i = 0; i < plan.clients(); i++) {
                clients.add(new BenchClient(plan, operations.get(i), recorder, i).start());
            }
            // The wait ends soon after the run does, because every request has a deadline.
            clients.forEach(CompletableFuture::join);
            return recorder.result();
        });
    }

    /** Writes every key once. */
    BenchFill.Filled fill() {
        return connected(channels -> new BenchFill(plan, requests).run(channels));
    }

    private <T> T connected(Function<List<Channel>, T> work) {
        List<ManagedChannel> channels = IntStream.range(0, plan.conns())
                .mapToObj(i -> open(plan.endpoints().get(i % plan.endpoints().size())))
                .toList();
        try {
            return work.apply(loggedIn(channels));
        } finally {
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }

    /** Logs in once, if there is a user, and sends that token with every request. */
    private List<Channel> loggedIn(List<ManagedChannel> channels) {
        if (plan.credentials() == null) {
            return List.copyOf(channels);
        }
        Metadata headers = new Metadata();
        try {
            var login = call(channels.get(0), AuthGrpc.getAuthenticateMethod(), requests.login(), plan.timeout());
            headers.put(TOKEN, login.join().getToken());
        } catch (CompletionException e) {
            throw new CliException("cannot log in: " + BenchRecorder.why(status(e)));
        }
        ClientInterceptor token = MetadataUtils.newAttachHeadersInterceptor(headers);
        return channels.stream()
                .map(channel -> ClientInterceptors.intercept(channel, token))
                .toList();
    }

    private ManagedChannel open(String endpoint) {
        return new TransportSecurity(
                        plan.endpoints().stream().map(Bench::parsed).toList(), plan.tls())
                .channel(parsed(endpoint))
                .disableRetry()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .directExecutor()
                .build();
    }

    private static Endpoint parsed(String endpoint) {
        try {
            return Endpoint.parse(endpoint);
        } catch (IllegalArgumentException e) {
            throw badArguments(e);
        }
    }

    /** Sends one request. Completes on a network thread. */
    static <Q, A> CompletableFuture<A> call(
            Channel channel, MethodDescriptor<Q, A> method, Q request, Duration timeout) {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
        CompletableFuture<A> result = new CompletableFuture<>();
        ClientCalls.asyncUnaryCall(channel.newCall(method, options), request, new StreamObserver<>() {
            private @Nullable A response;

            @Override
            public void onNext(A received) {
                response = received;
            }

            @Override
            public void onError(Throwable failure) {
                result.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                result.complete(response);
            }
        });
        return result;
    }

    /** Returns the gRPC status for the failure of a future, or {@code OK} if {@code failure} is null. */
    static Status status(@Nullable Throwable failure) {
        if (failure == null) {
            return Status.OK;
        }
        boolean late = failure instanceof TimeoutException || failure.getCause() instanceof TimeoutException;
        return late ? Status.DEADLINE_EXCEEDED : Status.fromThrowable(failure);
    }
}
