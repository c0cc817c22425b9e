package dev.logkv.testkit.crash;

import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.StoreLocation;
import dev.logkv.testkit.fs.Boundary;
import dev.logkv.testkit.fs.CrashImage;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.nio.file.Path;

/** A {@link StoreLocation} on a simulated file system. */
public record SimulatedLocation(SimulatedFileSystem fs) implements StoreLocation {

    @Override
    public FileSystem fileSystem() {
        return fs;
    }

    @Override
    public Path path() {
        return SimulatedStore.PATH;
    }

    @Override
    public void boundary(String label) {
        if (fs.isTracking()) {
            fs.boundary(label);
        }
    }

    @Override
    public StoreLocation afterCrash(boolean powerLoss) {
        Boundary here = fs.boundary("crash");
        CrashImage image = powerLoss ? here.powerLoss() : here.processDeath();
        return new SimulatedLocation(image.open());
    }

    @Override
    public void assertNothingLeaked() {
        fs.assertNothingLeaked();
    }

    @Override
    public void close() {
        fs.close();
    }
}
