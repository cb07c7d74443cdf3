package io.cairn.client.internal;

import io.cairn.api.batch.BatchedError;
import io.cairn.api.batch.BatchedRequest;
import io.cairn.api.batch.BatchedResult;
import io.cairn.api.log.ErrorDetails;
import io.cairn.api.machine.MachineGrpc;
import io.cairn.api.machine.SubmitAllRequest;
import io.cairn.api.machine.SubmitRequest;
import io.cairn.api.machine.SubmitResponse;
import io.cairn.api.machine.SubmitResult;
import io.cairn.client.Sequenced;
import io.cairn.common.Bytes;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Sends state machine commands. Thread-safe. */
public record Commands(Commands.Sender sender) implements Protocol<SubmitRequest, Sequenced<Bytes>> {
    /**
     * The bytes counted for each command in addition to its length. This limits a batch to 256 commands, the most that
     * peers accept.
     */
    private static final int COMMAND_OVERHEAD = Pipeline.MESSAGE_BYTES_MAX / 256;

    /** Sends one request, and retries it when that is safe. */
    public interface Sender {
        <Q, A> CompletableFuture<A> write(
                MethodDescriptor<Q, A> method, Q request, SessionPool.Series series, Deadline deadline);
    }

    /** The maximum length of an idempotency key. Peers reject the whole request if it contains a longer key. */
    private static final int KEY_BYTES_MAX = 128;

    @Override
    public long bytes(SubmitRequest command) {
        return (long) command.getSerializedSize() + COMMAND_OVERHEAD;
    }

    @Override
    public boolean isConditional(SubmitRequest command) {
        return command.getIdempotencyKeyBytes().size() > KEY_BYTES_MAX;
    }

    @Override
    public CompletableFuture<List<CompletableFuture<Sequenced<Bytes>>>> send(
            String queue, List<SubmitRequest> batch, SessionPool.Series series, Deadline deadline) {
        if (batch.size() == 1) {
            return sender.write(MachineGrpc.getSubmitMethod(), batch.get(0), series, deadline)
                    .thenApply(response -> List.of(CompletableFuture.completedFuture(result(response))));
        }
        return sender.write(
                        MachineGrpc.getSubmitAllMethod(),
                        SubmitAllRequest.newBuilder().addAllCommands(batch).build(),
                        series,
                        deadline)
                .thenApply(response ->
                        response.getResultsList().stream().map(Commands::result).toList());
    }

    /**
     * Converts the result of one command in a batch. A failed command has changed nothing, unless its error reports
     * that the result was lost.
     */
    private static CompletableFuture<Sequenced<Bytes>> result(SubmitResult result) {
        if (result.getCode() == Status.Code.OK.value()) {
            return CompletableFuture.completedFuture(new Sequenced<>(
                    Wire.fromWire(result.getResult()),
                    result.hasSequence() ? result.getSequence() : Sequenced.UNKNOWN));
        }
        return CompletableFuture.failedFuture(Errors.of(BatchedError.newBuilder()
                .setCode(result.getCode())
                .setMessage(result.getMessage())
                .setDetails(ErrorDetails.newBuilder().setReason(result.getReason()))
                .build()));
    }

    private static Sequenced<Bytes> result(SubmitResponse response) {
        return new Sequenced<>(
                Wire.fromWire(response.getResult()),
                response.hasSequence() ? response.getSequence() : Sequenced.UNKNOWN);
    }

    @Override
    public List<BatchedRequest> parts(String name, List<SubmitRequest> commands) {
        return commands.stream()
                .map(command -> BatchedRequest.newBuilder().setSubmit(command).build())
                .toList();
    }

    @Override
    public List<Sequenced<Bytes>> results(List<SubmitRequest> command, BatchedResult result) {
        return List.of(result(result.getSubmit()));
    }
}
