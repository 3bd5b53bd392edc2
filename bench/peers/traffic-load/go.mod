module konsul/bench/traffic-load

go 1.27.0
