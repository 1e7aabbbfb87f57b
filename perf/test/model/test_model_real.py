"""Checks random scenarios on the real clock, with several engines, against those limits that a slow machine cannot violate."""
import functools
import sys

sys.dont_write_bytecode = True

from cases import cases, check_points
from checking import in_folder
from runner import main

main(in_folder, cases(80, dict(real=(functools.partial(check_points, "real"), 100)), part_size=100))
