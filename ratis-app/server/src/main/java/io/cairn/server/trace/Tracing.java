package io.cairn.server.trace;

import io.cairn.common.HostPort;

/**
 * The trace collector and sampling settings.
 *
 * @param share sampling ratio, 0 to 1, for requests that their client does not trace
 */
public record Tracing(HostPort collector, String serviceName, String instanceId, double share) {}
