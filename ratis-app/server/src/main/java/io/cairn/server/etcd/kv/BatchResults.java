package io.cairn.server.etcd.kv;

import io.cairn.api.batch.BatchResponse;
import io.cairn.api.batch.BatchedError;
import io.cairn.api.batch.BatchedResult;
import io.cairn.api.error.ErrorTrailers;
import io.cairn.server.logs.LogResponses;
import io.cairn.server.machine.MachineService;
import io.cairn.server.rpc.Replies;
import io.cairn.store.model.Outcome;
import io.grpc.StatusRuntimeException;
import java.util.function.Function;

/** Converts outcomes to the results of {@code batch.proto}. */
record BatchResults(KvResponses responses) {
    BatchResponse ofWrites(Outcome batch) {
        BatchResponse.Builder response = BatchResponse.newBuilder();
        for (Outcome outcome : ((Outcome.Submitted) batch).outcomes()) {
            response.addResults(orError(outcome, this::written));
        }
        return response.build();
    }

    BatchedResult ofGet(Outcome outcome) {
        return orError(outcome, found -> BatchedResult.newBuilder().setRange(responses.range(found)));
    }

    BatchedResult ofQuery(Outcome outcome) {
        return orError(outcome, done -> BatchedResult.newBuilder().setQuery(MachineService.queryResponse(done)));
    }

    private BatchedResult.Builder written(Outcome outcome) {
        BatchedResult.Builder result = BatchedResult.newBuilder();
        if (outcome instanceof Outcome.Put) {
            return result.setPut(responses.put(outcome));
        }
        if (outcome instanceof Outcome.Deleted) {
            return result.setDeleteRange(responses.deleteRange(outcome));
        }
        if (outcome instanceof Outcome.Txn) {
            return result.setTxn(responses.txn(outcome));
        }
        return outcome instanceof Outcome.Appended
                ? result.setAppend(LogResponses.appended(outcome))
                : result.setSubmit(MachineService.response(outcome));
    }

    private static BatchedResult orError(Outcome outcome, Function<Outcome, BatchedResult.Builder> result) {
        try {
            return result.apply(Replies.accepted(outcome)).build();
        } catch (StatusRuntimeException e) {
            return BatchedResult.newBuilder()
                    .setError(BatchedError.newBuilder()
                            .setCode(e.getStatus().getCode().value())
                            .setMessage(String.valueOf(e.getStatus().getDescription()))
                            .setDetails(ErrorTrailers.details(e.getTrailers())))
                    .build();
        }
    }
}
