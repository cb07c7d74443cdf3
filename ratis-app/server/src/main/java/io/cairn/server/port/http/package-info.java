/**
 * The HTTP endpoints for health, version and metrics, and the web UI. Start with
 * {@link io.cairn.server.port.http.HttpEndpoints}. The web UI is plain HTML and JavaScript, without a framework or a
 * build step.
 */
@NullMarked
package io.cairn.server.port.http;

import org.jspecify.annotations.NullMarked;
