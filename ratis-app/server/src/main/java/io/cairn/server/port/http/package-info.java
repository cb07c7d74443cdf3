/** Health, version and metrics over HTTP, for probes, scrapers and curl, plus the web UI. */
@NullMarked
package io.cairn.server.port.http;

import org.jspecify.annotations.NullMarked;
