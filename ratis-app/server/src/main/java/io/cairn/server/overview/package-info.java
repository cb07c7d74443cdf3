/**
 * The cluster overview that the web UI shows. Start with {@code OverviewCollector}.
 *
 * <h2>One peer's page shows all peers</h2>
 *
 * <p>A browser can rely on reaching only the peer that served the page, since other addresses may need a certificate or
 * a tunnel. That peer therefore queries the others over the peer port. It does so only while a page is open, and all
 * open pages share the result. Without a login, the page shows only what each peer already exposes publicly.
 */
@NullMarked
package io.cairn.server.overview;

import org.jspecify.annotations.NullMarked;
