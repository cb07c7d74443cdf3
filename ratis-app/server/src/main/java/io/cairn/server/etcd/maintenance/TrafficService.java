package io.cairn.server.etcd.maintenance;

import io.cairn.api.admin.AuthorsRequest;
import io.cairn.api.admin.AuthorsResponse;
import io.cairn.api.admin.HistoryRequest;
import io.cairn.api.admin.HistoryResponse;
import io.cairn.api.admin.RequestLogRequest;
import io.cairn.api.admin.RequestLogResponse;
import io.cairn.api.admin.RevisionAtRequest;
import io.cairn.api.admin.RevisionAtResponse;
import io.cairn.api.admin.TimesOfRequest;
import io.cairn.api.admin.TimesOfResponse;
import io.cairn.api.admin.TopRequest;
import io.cairn.api.admin.TopResponse;
import io.cairn.api.admin.TrafficGrpc;
import io.cairn.api.error.ApiError;
import io.cairn.common.Bytes;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.server.traffic.TrafficLimits;
import io.cairn.server.traffic.TrafficMonitor;
import io.cairn.store.View;
import io.cairn.store.keys.RevisionTimes.Lookup;
import io.cairn.store.model.KeyChange;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Instant;

/** Reports the requests of this peer's clients, and when keys changed. Handlers run on event loops and never block. */
public final class TrafficService extends TrafficGrpc.TrafficImplBase {
    private static final Status OUT_OF_BOUNDS = Status.INVALID_ARGUMENT.withDescription(
            "cairn: the number of requested changes must be between 1 and " + TrafficLimits.HISTORY_MAX);

    private final ServiceContext context;
    private final TrafficMonitor traffic;

    public TrafficService(ServiceContext context, TrafficMonitor traffic) {
        this.context = context;
        this.traffic = traffic;
    }

    @Override
    public void top(TopRequest request, StreamObserver<TopResponse> call) {
        context.replies().respond(call, () -> traffic.poll(request));
    }

    @Override
    public void requestLog(RequestLogRequest request, StreamObserver<RequestLogResponse> call) {
        context.replies().respond(call, () -> traffic.poll(request));
    }

    @Override
    public void history(HistoryRequest request, StreamObserver<HistoryResponse> call) {
        if (request.getLimit() < 1 || request.getLimit() > TrafficLimits.HISTORY_MAX) {
            call.onError(OUT_OF_BOUNDS.asRuntimeException());
            return;
        }
        context.linearizable(call, view -> history(request, view));
    }

    private static HistoryResponse history(HistoryRequest request, View view) {
        long revision = request.getRevision() > 0 ? request.getRevision() : view.revision();
        if (revision < view.compactedRevision()) {
            throw ApiError.COMPACTED.exception();
        }
        HistoryResponse.Builder history = HistoryResponse.newBuilder();
        for (KeyChange change :
                view.changes(Bytes.unsafeWrap(request.getKey().toByteArray()), revision, request.getLimit())) {
            history.addChangesBuilder()
                    .setRevision(change.revision())
                    .setDeleted(change.deleted())
                    .setValueBytes(change.valueBytes())
                    .setLease(change.lease());
        }
        return history.build();
    }

    @Override
    public void authors(AuthorsRequest request, StreamObserver<AuthorsResponse> call) {
        if (request.getRevisionsCount() > TrafficLimits.HISTORY_MAX) {
            call.onError(OUT_OF_BOUNDS.asRuntimeException());
            return;
        }
        context.replies().respond(call, () -> {
            AuthorsResponse.Builder known = AuthorsResponse.newBuilder();
            for (long revision : request.getRevisionsList()) {
                traffic.authors().of(revision).ifPresent(known::addAuthors);
            }
            return known.build();
        });
    }

    @Override
    public void revisionAt(RevisionAtRequest request, StreamObserver<RevisionAtResponse> call) {
        context.linearizable(call, view -> revisionAt(Instant.ofEpochMilli(request.getTimeMs()), view));
    }

    private static RevisionAtResponse revisionAt(Instant time, View view) {
        Lookup lookup = view.times().revisionAt(time);
        if (lookup instanceof Lookup.Unknown unknown) {
            throw Status.OUT_OF_RANGE
                    .withDescription("cairn: " + unknown.reason())
                    .asRuntimeException();
        }
        return RevisionAtResponse.newBuilder()
                .setRevision(((Lookup.Found) lookup).revision())
                .build();
    }

    @Override
    public void timesOf(TimesOfRequest request, StreamObserver<TimesOfResponse> call) {
        if (request.getRevisionsCount() > TrafficLimits.HISTORY_MAX) {
            call.onError(OUT_OF_BOUNDS.asRuntimeException());
            return;
        }
        context.linearizable(call, view -> {
            TimesOfResponse.Builder known = TimesOfResponse.newBuilder();
            for (long revision : request.getRevisionsList()) {
                view.times().timeOf(revision).ifPresent(time -> known.putTimesMs(revision, time.toEpochMilli()));
            }
            return known.build();
        });
    }
}
