package io.cairn.server.traffic;

import io.cairn.api.admin.RequestLogRequest;
import io.cairn.api.admin.RequestLogResponse;
import io.cairn.api.admin.TopRequest;
import io.cairn.api.admin.TopResponse;
import io.cairn.common.concurrent.Clock;

/** Everything a peer records about its clients. Thread-safe. */
public final class TrafficMonitor {
    private final RevisionAuthors authors = new RevisionAuthors();
    private final Recordings<TopResponse> tables;
    private final Recordings<RequestLogResponse> logs;

    public TrafficMonitor(Clock clock) {
        tables = new Recordings<>(clock);
        logs = new Recordings<>(clock);
    }

    public RevisionAuthors authors() {
        return authors;
    }

    /** Returns whether any recording is active. The check is cheap, because it only reads two fields. */
    public boolean isRecorded() {
        return tables.isActive() || logs.isActive();
    }

    public void add(Sample sample) {
        tables.add(sample);
        logs.add(sample);
    }

    /**
     * Returns the statistics that were recorded since the last poll.
     *
     * @throws java.util.concurrent.RejectedExecutionException if too many others are recording
     */
    public TopResponse poll(TopRequest request) {
        return tables.poll(request.getId(), request.getLast(), () -> new TopTable(request));
    }

    /**
     * Returns the requests that were recorded since the last poll.
     *
     * @throws java.util.concurrent.RejectedExecutionException if too many others are recording
     */
    public RequestLogResponse poll(RequestLogRequest request) {
        return logs.poll(request.getId(), request.getLast(), () -> new RequestLog(request));
    }
}
