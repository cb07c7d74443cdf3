/** Health, version and metrics over HTTP, for probes, scrapers and curl, plus the web UI. */
@NullMarked
package io.cairn.etcd.http;

import org.jspecify.annotations.NullMarked;
