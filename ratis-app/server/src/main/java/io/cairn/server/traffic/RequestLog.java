package io.cairn.server.traffic;

import io.cairn.api.admin.LoggedRequest;
import io.cairn.api.admin.RequestLogRequest;
import io.cairn.api.admin.RequestLogResponse;
import io.cairn.server.traffic.Recordings.Recording;
import io.cairn.server.traffic.Sample.Sender;
import java.util.List;
import java.util.Optional;

/**
 * Records the requests that match a filter. They are kept in memory, because a request must not wait for a write to
 * disk.
 */
final class RequestLog implements Recording<RequestLogResponse> {
    private final RequestLogRequest filter;
    private final RequestLogResponse.Builder log = RequestLogResponse.newBuilder();

    RequestLog(RequestLogRequest filter) {
        this.filter = filter;
    }

    @Override
    public void add(Sample sample) {
        if (sample.isRequest() && matches(sample.sender())) {
            matchingKeys(sample).ifPresent(keys -> append(sample, keys));
        }
    }

    private boolean matches(Sender sender) {
        String user = filter.getUser();
        String client = filter.getClient();
        return (user.isEmpty() || user.equals(sender.user()))
                && (client.isEmpty() || client.equals(sender.host()) || client.equals(sender.client()));
    }

    private Optional<RequestedKeys> matchingKeys(Sample sample) {
        List<RequestedKeys> named = sample.keys().isEmpty() ? List.of(RequestedKeys.NONE) : sample.keys();
        return named.stream().filter(keys -> keys.overlaps(filter.getPrefix())).findFirst();
    }

    private void append(Sample sample, RequestedKeys keys) {
        if (log.getRequestsCount() >= TrafficLimits.ROWS_MAX) {
            log.setDropped(log.getDropped() + 1);
            return;
        }
        log.addRequests(LoggedRequest.newBuilder()
                .setTimeMs(System.currentTimeMillis())
                .setMethod(sample.method())
                .setKey(TrafficLimits.shortened(keys.key()))
                .setRangeEnd(TrafficLimits.shortened(keys.end()))
                .setUser(sample.sender().user())
                .setClient(sample.sender().client())
                .setCode(sample.code())
                .setReceivedBytes(sample.receivedBytes())
                .setSentBytes(sample.sentBytes())
                .setNanos(sample.nanos()));
    }

    @Override
    public RequestLogResponse result(long nanos) {
        return log.build();
    }
}
