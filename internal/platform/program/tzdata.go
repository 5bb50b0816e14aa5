package program

import _ "time/tzdata" // the image has no time zone database, which charts and definitions can use
