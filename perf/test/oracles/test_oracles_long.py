"""The cases of test_oracles.py, with a thousand systems each."""
import sys

sys.dont_write_bytecode = True

from checking import in_folder
from oracles import cases
from runner import main

main(in_folder, cases(1000))
