/** What a peer serves to clients: etcd's v3 API, Cairn's admin API, and HTTP. Start with {@link io.cairn.etcd.EtcdServer}. */
@NullMarked
package io.cairn.etcd;

import org.jspecify.annotations.NullMarked;
