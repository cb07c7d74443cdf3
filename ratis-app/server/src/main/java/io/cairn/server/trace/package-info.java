/**
 * OpenTelemetry tracing. Start with {@code Tracing} for the settings and {@code Traces} for the spans. The
 * OpenTelemetry library is neither loaded nor required while tracing is disabled.
 */
@NullMarked
package io.cairn.server.trace;

import org.jspecify.annotations.NullMarked;
