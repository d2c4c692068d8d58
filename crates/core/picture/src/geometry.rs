//! Points, rectangles and curves in a plane whose y axis points down, as in SVG.

use std::ops::{Add, Mul, Sub};

/// A point or a vector.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Point {
    /// The horizontal coordinate, which increases to the right.
    pub x: f64,
    /// The vertical coordinate, which increases downward.
    pub y: f64,
}

/// Creates a point.
pub const fn point(x: f64, y: f64) -> Point {
    Point { x, y }
}

impl Add for Point {
    type Output = Point;
    fn add(self, other: Point) -> Point {
        point(self.x + other.x, self.y + other.y)
    }
}

impl Sub for Point {
    type Output = Point;
    fn sub(self, other: Point) -> Point {
        point(self.x - other.x, self.y - other.y)
    }
}

impl Mul<f64> for Point {
    type Output = Point;
    fn mul(self, factor: f64) -> Point {
        point(self.x * factor, self.y * factor)
    }
}

impl Point {
    /// Returns the Euclidean length.
    pub fn length(self) -> f64 {
        self.x.hypot(self.y)
    }

    /// Returns the unit vector in this direction. For the zero vector, the result points to the right.
    pub fn unit(self) -> Point {
        let length = self.length();
        if length < 1e-9 { point(1.0, 0.0) } else { self * (1.0 / length) }
    }

    /// Returns this vector rotated clockwise by a right angle.
    pub(crate) fn perpendicular(self) -> Point {
        point(-self.y, self.x)
    }

    /// Returns the unit vector at `angle`, in radians clockwise from the x axis.
    pub(crate) fn at_angle(angle: f64) -> Point {
        point(angle.cos(), angle.sin())
    }

    /// Returns the angle, in radians clockwise from the x axis.
    pub(crate) fn angle(self) -> f64 {
        self.y.atan2(self.x)
    }

    /// Returns the dot product.
    pub(crate) fn dot(self, other: Point) -> f64 {
        self.x * other.x + self.y * other.y
    }

    /// Returns the cross product, which is positive if `other` is clockwise from this vector.
    pub(crate) fn cross(self, other: Point) -> f64 {
        self.x * other.y - self.y * other.x
    }
}

/// Returns the mean of `points`, or the origin if there are none.
pub fn centroid(points: impl IntoIterator<Item = Point>) -> Point {
    let (sum, count) =
        points.into_iter().fold((Point::default(), 0.0), |(sum, n), next| (sum + next, n + 1.0));
    if count > 0.0 { sum * (1.0 / count) } else { sum }
}

/// An axis-aligned rectangle.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Area {
    /// The center.
    pub center: Point,
    /// Half the width and half the height.
    pub half: Point,
}

impl Area {
    /// Creates a rectangle from its center and its full width and height.
    pub fn new(center: Point, size: Point) -> Area {
        Area { center, half: size * 0.5 }
    }

    /// Returns the x coordinate of the left edge.
    pub fn left(self) -> f64 {
        self.center.x - self.half.x
    }

    /// Returns the x coordinate of the right edge.
    pub fn right(self) -> f64 {
        self.center.x + self.half.x
    }

    /// Returns the y coordinate of the top edge.
    pub fn top(self) -> f64 {
        self.center.y - self.half.y
    }

    /// Returns the y coordinate of the bottom edge.
    pub fn bottom(self) -> f64 {
        self.center.y + self.half.y
    }

    /// Returns the smallest rectangle that covers both rectangles.
    pub(crate) fn union(self, other: Area) -> Area {
        let low = point(self.left().min(other.left()), self.top().min(other.top()));
        let high = point(self.right().max(other.right()), self.bottom().max(other.bottom()));
        Area::new((low + high) * 0.5, high - low)
    }

    /// Returns this rectangle extended by `margin` on each side.
    pub fn grown(self, margin: f64) -> Area {
        Area { center: self.center, half: self.half + point(margin, margin) }
    }

    /// Whether the interiors intersect.
    pub(crate) fn overlaps(self, other: Area) -> bool {
        Area { center: self.center, half: self.half + other.half }.contains(other.center)
    }

    /// Whether a point lies in the interior.
    pub(crate) fn contains(self, point: Point) -> bool {
        let offset = point - self.center;
        offset.x.abs() < self.half.x && offset.y.abs() < self.half.y
    }

    /// Returns the point at which a ray from the center crosses the border.
    pub(crate) fn border(self, direction: Point) -> Point {
        let direction = direction.unit();
        let distance =
            |half: f64, step: f64| if step.abs() < 1e-9 { f64::INFINITY } else { half / step.abs() };
        self.center + direction * distance(self.half.x, direction.x).min(distance(self.half.y, direction.y))
    }

    /// Whether a segment intersects the interior (Liang–Barsky clipping).
    pub(crate) fn meets(self, [from, to]: Segment) -> bool {
        let direction = to - from;
        let start = from - self.center;
        let mut enters = 0.0_f64;
        let mut leaves = 1.0_f64;
        for (step, offset, half) in [(direction.x, start.x, self.half.x), (direction.y, start.y, self.half.y)]
        {
            if step.abs() < 1e-9 {
                if offset.abs() >= half {
                    return false;
                }
                continue;
            }
            let first = (-half - offset) / step;
            let second = (half - offset) / step;
            enters = enters.max(first.min(second));
            leaves = leaves.min(first.max(second));
        }
        leaves - enters > 1e-6
    }
}

/// A line segment, given by its endpoints.
pub(crate) type Segment = [Point; 2];

/// Whether two segments cross at a point that is interior to both.
pub(crate) fn segments_cross(first: Segment, second: Segment) -> bool {
    let separates = |[from, to]: Segment, ends: Segment| {
        let [left, right] = ends.map(|end| (to - from).cross(end - from));
        left * right < -1e-6
    };
    separates(first, second) && separates(second, first)
}

/// A quadratic Bézier curve.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Curve {
    /// The start point.
    pub from: Point,
    /// The control point.
    pub control: Point,
    /// The end point.
    pub to: Point,
}

impl Curve {
    /// Creates the straight line between two points.
    pub fn straight(from: Point, to: Point) -> Curve {
        Curve { from, control: (from + to) * 0.5, to }
    }

    /// Creates a curve from the border of one box to the border of another. Its midpoint is `bend` pixels to
    /// the right of the line between their centers.
    pub fn between(from: Area, to: Area, bend: f64) -> Curve {
        let mut whole = Curve::straight(from.center, to.center);
        whole.control = whole.control + (to.center - from.center).unit().perpendicular() * (2.0 * bend);
        let start = whole.exit(from, 0.0, 1.0);
        let end = whole.exit(to, 1.0, -1.0);
        // A part of a quadratic curve is quadratic. Its control point is where the tangents at its ends meet.
        let first = whole.at(start);
        Curve { from: first, control: first + whole.slope(start) * (end - start), to: whole.at(end) }
    }

    /// Returns the parameter at which the curve leaves `area`, searching from the parameter `end` in the
    /// direction `sign`.
    fn exit(self, area: Area, end: f64, sign: f64) -> f64 {
        const SAMPLES: u32 = 64;
        let mut inner = end;
        for sample in 0..SAMPLES {
            let mut outer = end + sign * f64::from(sample) / f64::from(SAMPLES);
            if area.contains(self.at(outer)) {
                inner = outer;
                continue;
            }
            for _ in 0..24 {
                let middle = (inner + outer) / 2.0;
                if area.contains(self.at(middle)) { inner = middle } else { outer = middle }
            }
            return outer;
        }
        end
    }

    /// Returns this curve in the opposite direction.
    pub fn reversed(self) -> Curve {
        Curve { from: self.to, control: self.control, to: self.from }
    }

    /// Returns the point at the parameter `t`, which ranges from 0 to 1.
    pub fn at(self, t: f64) -> Point {
        let u = 1.0 - t;
        self.from * (u * u) + self.control * (2.0 * u * t) + self.to * (t * t)
    }

    fn slope(self, t: f64) -> Point {
        (self.control - self.from) * (1.0 - t) + (self.to - self.control) * t
    }

    /// Returns the unit tangent at the parameter `t`.
    pub fn direction(self, t: f64) -> Point {
        self.slope(t).unit()
    }

    /// Returns the vector from the midpoint between the ends to the control point.
    pub(crate) fn bulge(self) -> Point {
        self.control - (self.from + self.to) * 0.5
    }

    /// Returns sample points on the curve, including both ends.
    pub(crate) fn points(self) -> impl Iterator<Item = Point> {
        const PARTS: u32 = 12;
        (0..=PARTS).map(move |part| self.at(f64::from(part) / f64::from(PARTS)))
    }

    /// Approximates the curve by line segments.
    pub(crate) fn segments(self) -> impl Iterator<Item = Segment> {
        self.points().zip(self.points().skip(1)).map(Segment::from)
    }

    fn bounding_box(self) -> Area {
        let corner = |center: Point| Area::new(center, Point::default());
        corner(self.from).union(corner(self.control)).union(corner(self.to)).grown(1.0)
    }

    /// Whether the curve intersects the interior of a rectangle.
    pub fn meets(self, area: Area) -> bool {
        self.bounding_box().overlaps(area) && self.segments().any(|segment| area.meets(segment))
    }

    /// Whether two curves cross.
    pub fn crosses(self, other: Curve) -> bool {
        self.bounding_box().overlaps(other.bounding_box())
            && self.segments().any(|first| other.segments().any(|second| segments_cross(first, second)))
    }
}
