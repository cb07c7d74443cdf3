package io.cairn.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** All peers on one address, for users who cannot create networks. Supports no fault injection. */
public final class Loopback implements Network {
    private final List<Place> places = new ArrayList<>();

    public Loopback(int size) {
        for (int i = 0; i < size; i++) {
            another();
        }
    }

    @Override
    public Place another() {
        Place place = Place.onLoopback();
        places.add(place);
        return place;
    }

    @Override
    public Set<Power> powers() {
        return Set.of();
    }

    @Override
    public List<Place> places() {
        return List.copyOf(places);
    }

    @Override
    public void heal() {}

    @Override
    public void close() {}
}
